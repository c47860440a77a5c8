/**
 * Runs the `swarm` command that deploys a commit. It gets sockets of its own, on which the daemon gives it the rights
 * of the commit and no others. They close when the daemon ends, so no build outlives its leader.
 */
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import type { Server as HttpServer } from 'node:http';
import { createServer, type Server, type Socket } from 'node:net';
import { join } from 'node:path';
import type { Duplex } from 'node:stream';
import { getDockerSocketPath } from '../../engine/address.js';
import { getErrorMessage, swarmError } from '../../lib/errors.js';
import { formatSpan } from '../../lib/format.js';
import { limits } from '../../lib/limits.js';
import type { Log } from '../../lib/log.js';
import type { CommitDeployOutcome } from '../../manager/services/follows/runner.js';
import { DEPLOY_COMMIT_COMMAND, type CommitDeployJob, type CommitDeployResult } from '../../model/follow/job.js';
import type { Caller } from '../../proto/rpc/caller.js';
import { runProgram, type ProgramHost, type LimitedProgramResult } from './programs.js';

/** The daemon's two APIs, for a client that it has identified itself. */
export interface DeployClientApis {
  serveControl: (socket: Socket, caller: Caller) => void;
  createDockerServer: (caller: Caller) => HttpServer;
}

export interface DeployClientOptions extends ProgramHost, DeployClientApis {
  swarm: readonly string[];
  log: Log;
  /** Empty and private, for the sockets and the logins. The caller removes it. */
  privateFolder: string;
  /** On a disk, for the layers of images. */
  temporaryFolder: string;
  cacheFolder: string;
  caller: Caller;
  connectToBuilder: () => Promise<Duplex>;
  onOutput: (text: string) => void;
  /** By registry, encoded as in `PullOptions`. */
  registryLogins: Readonly<Record<string, string>>;
}

export async function runDeployClient(
  options: DeployClientOptions,
  job: CommitDeployJob,
  signal: AbortSignal,
): Promise<CommitDeployOutcome> {
  const { privateFolder, caller } = options;
  const [controlSocket, builderSocket] = [join(privateFolder, 'swarm.sock'), join(privateFolder, 'build.sock')];
  const servers = new Map<string, Server>([
    [controlSocket, createServer((socket) => options.serveControl(socket, caller))],
    [getDockerSocketPath(controlSocket), options.createDockerServer(caller)],
    [builderSocket, createServer({ allowHalfOpen: true }, (socket) => void relayToBuilder(options, socket))],
  ]);
  const connections = new Set<Socket>();
  try {
    for (const [path, server] of servers) {
      server.on('connection', (socket) => connections.add(socket.once('close', () => connections.delete(socket))));
      await once(server.listen(path), 'listening');
    }
    await writeFile(join(privateFolder, 'config.json'), formatDockerConfig(options.registryLogins), { mode: 0o600 });
    const env = {
      SWARM_HOST: `unix://${controlSocket}`,
      SWARM_AUTHOR: job.commit.author || 'unknown',
      DOCKER_HOST: `unix://${builderSocket}`,
      DOCKER_CONFIG: privateFolder,
      // buildx would run git in the build context, where a commit can put a bare repository with its own settings.
      BUILDX_GIT_INFO: 'false',
      HOME: privateFolder,
      TMPDIR: options.temporaryFolder,
      XDG_CACHE_HOME: options.cacheFolder,
    };
    const argv = [...options.swarm, 'stack', DEPLOY_COMMIT_COMMAND, '--format', 'json'];
    const settings = { cwd: job.checkout, env, input: JSON.stringify(job), onStderr: options.onOutput };
    return toOutcome(await runProgram(options, argv, { ...settings, timeout: limits.follow_deploy_ms, signal }));
  } finally {
    for (const server of servers.values()) server.close();
    for (const socket of connections) socket.destroy();
  }
}

/** The client learns of a failure by the closed connection, and reports it in its own words. */
async function relayToBuilder({ connectToBuilder, log }: DeployClientOptions, client: Socket): Promise<void> {
  const report = (error: unknown): void =>
    log.debug({ reason: getErrorMessage(error) }, 'a connection of a build broke');
  client.on('error', report);
  try {
    const builder = await connectToBuilder();
    builder.on('error', (error) => client.destroy(error)).once('close', () => client.end());
    if (client.destroyed) return void builder.destroy();
    client.once('close', () => builder.destroy());
    client.pipe(builder).pipe(client);
  } catch (error) {
    report(error);
    client.destroy();
  }
}

function formatDockerConfig(logins: DeployClientOptions['registryLogins']): string {
  const auths = Object.entries(logins).map(([registry, login]): [string, unknown] => [
    registry,
    JSON.parse(Buffer.from(login, 'base64url').toString()),
  ]);
  return JSON.stringify({ auths: Object.fromEntries(auths) });
}

function toOutcome({ code, exceeded, stdout, stderr: log }: LimitedProgramResult): CommitDeployOutcome {
  if (code !== undefined && stdout.endsWith('}\n')) {
    const {
      error,
      missing_consents,
      plan = '',
      downtimes = [],
      warnings = [],
    } = JSON.parse(stdout) as CommitDeployResult;
    return { ...(error && { error }), ...(missing_consents && { missing_consents, plan, downtimes }), warnings, log };
  }
  const ending = code === undefined ? 'its process was killed' : `its process has exited with ${code}`;
  const why = exceeded === 'time' ? `it has taken longer than ${formatSpan(limits.follow_deploy_ms)}` : ending;
  return { error: swarmError('FOLLOW_ENDED_EARLY', { why }), log };
}
