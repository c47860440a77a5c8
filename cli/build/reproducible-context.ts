/**
 * Makes builds with the classic builder reproducible. If the Dockerfile is outside the context, the docker command adds
 * it under a random name, and lists that name in `.dockerignore`. `COPY . .` copies `.dockerignore`, so no two builds
 * would be equal. To avoid that, the docker command first packs the context for a fake engine, which keeps its ignore
 * rules in effect, and the random name in `.dockerignore` is then replaced with a fixed pattern.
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
  /** The Dockerfile's name in the archive. */
  dockerfile: string;
  archive: AsyncIterable<Buffer>;
}

type BuildSources = Pick<ServiceBuild, 'context' | 'dockerfile' | 'dockerfile_inline'>;

const RANDOM_NAME = /^\.dockerfile\.[0-9a-f]+$/;

/** Whether the docker command would change the context's `.dockerignore`. */
export function isContextRandomized({ context, dockerfile, dockerfile_inline: inline }: BuildSources): boolean {
  if (!existsSync(join(context, '.dockerignore'))) return false;
  if (inline !== undefined) return true;
  if (dockerfile === undefined || !existsSync(dockerfile)) return false;
  return relative(realpathSync(context), realpathSync(dockerfile)).startsWith(`..${sep}`);
}

/**
 * Calls `use` with the packed context, or with undefined if the docker command exited without packing one. The caller
 * then runs an ordinary build, which either reports the reason or succeeds.
 */
export async function withReproducibleContext<Result>(
  { env }: Pick<Io, 'env'>,
  { context, dockerfile = '', dockerfile_inline: inline }: BuildSources,
  use: (packed?: PackedContext) => Promise<Result>,
): Promise<Result> {
  const folder = await mkdtemp(join(tmpdir(), 'swarm-'));
  const server = createServer({ requestTimeout: 0 });
  const packed = new Promise<PackedContext>((resolve) =>
    server.on('request', (request, response) => {
      const name = new URL(request.url ?? '', 'http://engine').searchParams.get('dockerfile') ?? '';
      if (RANDOM_NAME.test(name)) resolve({ dockerfile: name, archive: replaceNameWithPattern(name, request) });
      else response.end();
    }),
  );
  const socket = join(folder, 'socket');
  try {
    await once(server.listen(socket), 'listening');
    // Without the user's settings, the docker command calls no credential helper and contacts no other engine.
    const isolatedEnv = {
      PATH: env['PATH'],
      DOCKER_CONFIG: folder,
      DOCKER_HOST: `unix://${socket}`,
      DOCKER_BUILDKIT: '0',
    };
    const args = ['build', `--file=${inline === undefined ? dockerfile : '-'}`, context];
    const docker = spawn('docker', args, { env: isolatedEnv, stdio: ['pipe', 'ignore', 'ignore'] });
    docker.stdin.on('error', () => undefined).end(inline); // docker may exit without reading
    const exited = new Promise<undefined>((resolve) =>
      docker.on('error', () => undefined).once('close', () => resolve(undefined)),
    );
    return await use(await Promise.race([packed, exited])).finally(() => docker.kill());
  } finally {
    server.close().closeAllConnections();
    await rm(folder, { recursive: true, force: true });
  }
}

/**
 * Replaces the line with `name` in `.dockerignore` with a wildcard pattern. The pattern is as long as the name, so the
 * archive stays valid. Tar headers are not affected, since none has the name after a line break.
 */
export async function* replaceNameWithPattern(name: string, archive: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  const line = Buffer.from(`\n${name}\n`);
  const pattern = `\n${name.replace(/[0-9a-f]+$/, (random) => '?'.repeat(random.length))}\n`;
  let tail = Buffer.alloc(0);
  for await (const chunk of archive) {
    const window = Buffer.concat([tail, chunk]);
    const index = window.indexOf(line);
    if (index >= 0) window.write(pattern, index);
    tail = window.subarray(-line.length);
    yield window.subarray(0, window.length - tail.length);
  }
  yield tail;
}
