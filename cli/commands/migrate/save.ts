/**
 * `swarm migrate save`: exports the services, networks, secrets, configs and node labels of a Docker Swarm to a file,
 * from which `swarm migrate load` recreates them in a swarm-ts cluster. Docker shows secrets only to tasks, so a
 * temporary "secret reader" service reads them. The command needs no running swarm-ts cluster (`app.direct`). The
 * variable `swarm` holds the exported data, and `swarm.init` is the command line that creates a cluster with the same
 * settings.
 */
import { resolve } from 'node:path';
import { DEFAULT_ENGINE, findEngineInEnv } from '../../../engine/address.js';
import { EngineClient, EngineFailure } from '../../../engine/client.js';
import { getErrorMessage, swarmError } from '../../../lib/errors.js';
import { formatCount } from '../../../lib/format.js';
import type { App, Io } from '../../app.js';
import { parseSocketPath } from '../../connect.js';
import { exitCodes } from '../../exit-codes.js';
import { encodeSwarm, type DockerSecretOrConfig, type DockerSwarm } from '../../migrate/docker-swarm.js';
import { fetchDockerSwarm, type DockerSwarmSnapshot } from '../../migrate/read.js';
import { isSecretReader, readSecretData } from '../../migrate/secret-data.js';
import { dryRunLoad } from '../../migrate/trial.js';
import { writePrivateFile } from '../../private-file.js';
import { toRawOutput } from '../../render/escape.js';
import type { AddCommand } from '../shared.js';
import { createWarning } from '../../../model/warnings/warning.js';
import { printWarning } from '../../render/warning.js';

interface Options {
  engine?: string;
  image: string;
}

export const addCommand: AddCommand = (command, app) => {
  command
    .argument('<file>', "file to write, or '-' for standard output")
    .option('--engine <addr>', `Address of the container engine (default $DOCKER_HOST, else ${DEFAULT_ENGINE})`)
    .option('--image <image>', 'Image with "sleep" and "tar" for the task that reads the secrets', 'busybox')
    .addHelpText(
      'after',
      `
Run this on a manager of the Docker Swarm, before its hosts leave it. It saves services, networks, configs, secrets and
the labels of nodes. Docker shows secrets only to tasks. So the command creates a service with one task, which reads them,
and removes it at the end.

Then it tries "swarm migrate load" on a swarm that exists only in memory, and shows its warnings and errors. After an
error, the file is written anyway, and the exit code is 1.

The file contains all secrets in plain text. Delete it after the move.

Example:
  swarm migrate save swarm.json`,
    )
    .action(
      app.direct<Options>(async ([file = ''], options) => {
        const { io, endpoint, target } = app;
        if (!endpoint.isLocal) {
          const instead = 'ssh USER@HOST swarm migrate save - >FILE';
          throw swarmError('HOST_NOT_HERE', {
            command: 'migrate save',
            source: target.source,
            addr: app.host,
            instead,
          });
        }
        const addr = options.engine ?? findEngineInEnv(io.env, parseSocketPath(app.host)) ?? DEFAULT_ENGINE;
        const { swarm, setup } = await readDockerSwarm(app, addr, options.image);
        const text = encodeSwarm(swarm);
        if (file === '-') io.out(toRawOutput(text));
        else await writePrivateFile(resolve(io.cwd, file), text, '"swarm migrate save -" writes to standard output');
        for (const { Spec } of swarm.secrets)
          if (Spec.Data === undefined)
            printWarning(
              io,
              createWarning(
                'secret_not_saved',
                `the data of secret ${Spec.Name} is not saved, because it can differ for each task`,
              ),
            );
        for (const { Spec, UpdateStatus: { State = 'completed' } = {} } of swarm.services)
          if (!/completed$/.test(State))
            printWarning(
              io,
              createWarning(
                'update_unfinished_at_save',
                `the last update of service ${Spec.Name} is not finished (${State}). In the new swarm, all its tasks start with the new settings`,
              ),
            );
        io.err(
          `Saved: ${summarizeContents(swarm)}.\nThe file contains the secrets in plain text. Delete it after the move.\n`,
        );
        if (swarm.init !== '') io.err(`To create the new swarm with the same settings: ${swarm.init}\n`);
        return (await runTrialLoad(io, { swarm, setup })) ? exitCodes.done : exitCodes.failed;
      }),
    );
};

/**
 * Rehearses `swarm migrate load` on a temporary in-memory swarm, and prints the result. `setup` gives that swarm the
 * settings and hosts of the real one. Returns whether the rehearsal passed.
 */
async function runTrialLoad(io: Io, { swarm, setup }: DockerSwarmSnapshot): Promise<boolean> {
  try {
    const { passed, report } = await dryRunLoad(io, swarm, setup);
    if (report !== '') io.err(`A trial of "swarm migrate load" reports:\n${report.replace(/^(?=.)/gm, '  ')}`);
    if (passed) io.err('The trial of "swarm migrate load" has passed.\n');
    else io.err('Error: the new swarm would refuse the above, or not run it. Do not leave the Docker Swarm yet.\n');
    return passed;
  } catch (error) {
    io.err(
      `Error: the file is not checked, because the trial of "swarm migrate load" did not start: ${getErrorMessage(error)}\n`,
    );
    return false;
  }
}

/**
 * Reads everything to save, including the data of secrets. First removes any secret reader service that an earlier run
 * has left behind.
 */
async function readDockerSwarm(app: App, addr: string, image: string): Promise<DockerSwarmSnapshot> {
  const { clock, random } = app.io;
  const interrupt = new AbortController();
  const removeListener = app.io.onStop(() => interrupt.abort(swarmError('CANCELLED', { why: 'interrupted' })));
  const engine = new EngineClient(addr);
  try {
    const { swarm, setup } = await fetchDockerSwarm(engine);
    for (const { ID } of swarm.services.filter(isSecretReader)) await engine.delete(`/services/${ID}`);
    swarm.services = swarm.services.filter((service) => !isSecretReader(service));
    const readable = swarm.secrets.filter(isSecretReadable);
    if (readable.length === 0) return { swarm, setup };
    const data = await readSecretData(engine, readable, { clock, random, image, signal: interrupt.signal });
    for (const { ID, Spec } of readable) Spec.Data = data.get(ID)?.toString('base64') ?? '';
    return { swarm, setup };
  } catch (error) {
    if (error instanceof EngineFailure || !(error instanceof Error && 'syscall' in error)) throw error;
    throw swarmError('ENGINE_UNREACHABLE', { addr, detail: getErrorMessage(error) }, { cause: error });
  } finally {
    removeListener();
  }
}

/** For a secret with a template or a driver, tasks see only the resulting value, not the stored data. */
const isSecretReadable = ({ Spec }: DockerSecretOrConfig): boolean => !Spec.Templating && !Spec.Driver;

function summarizeContents({ services, networks, secrets, configs, nodes }: DockerSwarm): string {
  const overlays = networks.filter(({ Ingress, Driver }) => !Ingress && Driver === 'overlay');
  const parts = [
    formatCount(services.length, 'service'),
    formatCount(overlays.length, 'network'),
    formatCount(secrets.length, 'secret'),
    formatCount(configs.length, 'config'),
  ];
  return `${parts.join(', ')}, and the labels of ${formatCount(nodes.length, 'node')}`;
}
