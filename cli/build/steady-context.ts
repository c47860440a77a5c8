/**
 * For the classic builder, the docker command adds a Dockerfile from outside to the context under a random name, and
 * adds that name to `.dockerignore`. `COPY . .` takes this file, so no two builds are equal. Here the docker command
 * packs the context for us first, so its rules for ignoring files hold, and a pattern replaces the random name.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, realpathSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join, relative, sep } from 'node:path';
import type { ServiceBuild } from '../../stackfiles/builds.js';
import type { Io } from '../app.js';

export interface PackedContext {
  /** The name of the Dockerfile in it. */
  dockerfile: string;
  archive: AsyncIterable<Buffer>;
}

type Sources = Pick<ServiceBuild, 'context' | 'dockerfile' | 'dockerfile_inline'>;

const RANDOM_NAME = /^\.dockerfile\.[0-9a-f]+$/;

/** Whether the docker command would change the context's `.dockerignore`. */
export function isUnsteady({ context, dockerfile, dockerfile_inline: inline }: Sources): boolean {
  if (!existsSync(join(context, '.dockerignore'))) return false;
  if (inline !== undefined) return true;
  if (dockerfile === undefined || !existsSync(dockerfile)) return false;
  return relative(realpathSync(context), realpathSync(dockerfile)).startsWith(`..${sep}`);
}

/** Calls `use` without a context if the docker command has packed none. A plain build then tells why, or works. */
export async function withSteadyContext<Result>(
  { env }: Pick<Io, 'env'>,
  { context, dockerfile = '', dockerfile_inline: inline }: Sources,
  use: (packed?: PackedContext) => Promise<Result>,
): Promise<Result> {
  const folder = await mkdtemp(join(tmpdir(), 'swarm-'));
  const server = createServer({ requestTimeout: 0 });
  const packed = new Promise<PackedContext>((resolve) =>
    server.on('request', (request, response) => {
      const name = new URL(request.url ?? '', 'http://engine').searchParams.get('dockerfile') ?? '';
      if (RANDOM_NAME.test(name)) resolve({ dockerfile: name, archive: withPatternFor(name, request) });
      else response.end();
    }),
  );
  const socket = join(folder, 'socket');
  try {
    await once(server.listen(socket), 'listening');
    // Without the user's settings, it asks no credential helper and goes to no other engine.
    const own = { PATH: env['PATH'], DOCKER_CONFIG: folder, DOCKER_HOST: `unix://${socket}`, DOCKER_BUILDKIT: '0' };
    const args = ['build', `--file=${inline === undefined ? dockerfile : '-'}`, context];
    const docker = spawn('docker', args, { env: own, stdio: ['pipe', 'ignore', 'ignore'] });
    docker.stdin.on('error', () => undefined).end(inline); // it may end without reading
    const ended = new Promise<undefined>((resolve) =>
      docker.on('error', () => undefined).once('close', () => resolve(undefined)),
    );
    return await use(await Promise.race([packed, ended])).finally(() => docker.kill());
  } finally {
    server.close().closeAllConnections();
    await rm(folder, { recursive: true, force: true });
  }
}

/** The pattern is as long as the name, so the archive stays valid. No header has the name after a line break. */
export async function* withPatternFor(name: string, archive: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  const line = Buffer.from(`\n${name}\n`);
  const pattern = `\n${name.replace(/[0-9a-f]+$/, (random) => '?'.repeat(random.length))}\n`;
  let tail = Buffer.alloc(0);
  for await (const piece of archive) {
    const both = Buffer.concat([tail, piece]);
    const at = both.indexOf(line);
    if (at >= 0) both.write(pattern, at);
    tail = both.subarray(-line.length);
    yield both.subarray(0, both.length - tail.length);
  }
  yield tail;
}
