/** `secret create` and `config create`. "Payload" is the common term for a secret and a config. */
import { swarmError } from '../../../lib/errors.js';
import type { Io } from '../../app.js';
import { collect } from '../../flags/define.js';
import { parsePairs } from '../../flags/pairs.js';
import type { AddCommand } from '../shared.js';
import type { PayloadKind } from './kind.js';

/**
 * Twice the managers' size limit, as in Docker. So the managers still reject data that is too long, but reading from an
 * endless device terminates.
 */
const READ_MAX = 2 * 1000 * 1024;

interface Options {
  driver?: string;
  label?: string[];
  templateDriver?: string;
}

export function addPayloadCreate(kind: PayloadKind): AddCommand {
  const secret = kind.word === 'secret';
  return (command, app) => {
    command
      .argument(`<${kind.word}>`, `name of the ${kind.word}`)
      .argument(secret ? '[file|-]' : '<file|->', 'file with its content, or - for stdin');
    if (secret) command.option('-d, --driver <string>', 'Secret driver');
    command
      .option('-l, --label <list>', secret ? 'Secret labels' : 'Config labels', collect)
      .option('--template-driver <string>', 'Template driver ("golang")')
      .addHelpText(
        'after',
        secret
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
            data: await readPayload(app.io, kind.word, file),
            templating: templateDriver ? { name: templateDriver } : null,
          });
          app.io.out(`${id}\n`);
        }),
      );
  };
}

async function readPayload(io: Io, word: string, file: string | undefined): Promise<Buffer> {
  if (file === undefined || file === '') throw swarmError('USAGE', { why: `${word} file is required` });
  const data = file === '-' ? await io.readStdinBytes(READ_MAX) : io.readBytes(file, READ_MAX);
  if (data.length > 0) return Buffer.from(data);
  throw swarmError('USAGE', { why: `error reading from ${file === '-' ? 'STDIN' : file}: data is empty` });
}
