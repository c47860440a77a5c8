/** `secret create` and `config create`. "Payload" is the common term for a secret and a config. */
import { swarmError } from '../../../lib/errors.js';
import type { Io } from '../../app.js';
import { collectValues } from '../../flags/define.js';
import { parsePairs } from '../../flags/pairs.js';
import type { AddCommand } from '../shared.js';
import type { PayloadClient } from './kind.js';

/**
 * The maximum number of bytes to read: twice the managers' size limit, as in Docker. Data that is too long still
 * exceeds that limit, so the managers reject it, and reading from an endless device terminates.
 */
const READ_BYTES_MAX = 2 * 1000 * 1024;

interface Options {
  driver?: string;
  label?: string[];
  templateDriver?: string;
}

export function addPayloadCreate(kind: PayloadClient): AddCommand {
  const isSecret = kind.noun === 'secret';
  return (command, app) => {
    command
      .argument(`<${kind.noun}>`, `name of the ${kind.noun}`)
      .argument(isSecret ? '[file|-]' : '<file|->', 'file with its content, or - for stdin');
    if (isSecret) command.option('-d, --driver <string>', 'Secret driver');
    command
      .option('-l, --label <list>', isSecret ? 'Secret labels' : 'Config labels', collectValues)
      .option('--template-driver <string>', 'Template driver ("golang")')
      .addHelpText(
        'after',
        isSecret
          ? '\nExamples:\n  printf %s "$PASSWORD" | swarm secret create db-password -\n  swarm secret create --label env=dev site.key ./site.key'
          : '\nExamples:\n  swarm config create site.conf ./site.conf\n  envsubst < site.conf | swarm config create --label env=dev site.conf -',
      )
      .action(
        app.action<Options>(async ([name = '', file], { driver, label, templateDriver }) => {
          if (driver) {
            const why = `secret driver "${driver}" is not supported: secrets are stored by the managers`;
            throw swarmError('USAGE', { why });
          }
          const { id } = await kind.create(app, {
            name,
            labels: parsePairs('--label', label ?? []),
            data: await readPayload(app.io, kind.noun, file),
            templating: templateDriver ? { name: templateDriver } : null,
          });
          app.io.out(`${id}\n`);
        }),
      );
  };
}

async function readPayload(io: Io, kindName: string, file: string | undefined): Promise<Buffer> {
  if (file === undefined || file === '') throw swarmError('USAGE', { why: `${kindName} file is required` });
  const data = file === '-' ? await io.readStdinBytes(READ_BYTES_MAX) : io.readBytes(file, READ_BYTES_MAX);
  if (data.length > 0) return Buffer.from(data);
  throw swarmError('USAGE', { why: `error reading from ${file === '-' ? 'STDIN' : file}: data is empty` });
}
