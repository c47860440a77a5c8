/** For tests of builds: a project on disk, the real managers' code, and a docker command that only prints. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdirSync, readFileSync, realpathSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { createServer, type IncomingMessage } from 'node:http';
import { dirname, join, resolve } from 'node:path';
import type { TestContext } from 'node:test';
import { imageArchive } from '../../engine/testing/archives.js';
import { toFileError } from '../../lib/files.js';
import { LAYERS_PATH } from '../../model/image/layers.js';
import { withDigest } from '../../model/image/reference.js';
import type { Io } from '../app.js';
import { installDocker } from './fake-docker.js';
import { liveSwarm } from './live-swarm.js';

export const formatDigest = (digit: number): string => `sha256:${String(digit).repeat(64)}`;

export async function buildingSwarm(t: TestContext) {
  /** Digests by the names of images. */
  const [registry, pulled] = [new Map<string, string>(), new Map<string, string>()];
  const { world, run, env } = await liveSwarm(t, (started) => ({
    ...started.api(),
    resolveImage: ({ image }) => {
      const digest = registry.get(image);
      const reason = digest ? '' : 'manifest unknown';
      return Promise.resolve({
        image: digest ? withDigest(image, digest) : image,
        platforms: [],
        warning: reason,
        reason,
      });
    },
  }));
  const description = { hostname: 'n1', platform: { os: 'linux', architecture: 'x86_64' } };
  for (const { id } of world.store.view.nodes.values())
    await world.setNode(id, { description: { ...description, hostname: id } });
  const home = realpathSync(dirname(env.SWARM_HOST.replace('unix://', '')));
  const [cwd, socket] = [join(home, 'shop'), join(home, 'docker.sock')];
  /** Each write of the project gives its builds another content. */
  let version = 0;
  const answer = async ({ url = '' }: IncomingMessage): Promise<object | undefined> => {
    const [, node, name = '', verb] = /^(\/node\/\w+)?\/images\/([^/?]+)\/?(\w*)/.exec(url) ?? [];
    const image = decodeURIComponent(name);
    if (url.startsWith(LAYERS_PATH)) return url.includes('missing') ? { missing: [] } : Buffer.alloc(0);
    if (node) return {};
    if (verb === 'get') return imageArchive(image, { architecture: 'amd64', config: { Env: [`V=${version}`] } }, []);
    const found = { Id: 'built', Os: 'linux', Architecture: 'amd64' };
    if (image === 'built' || image.startsWith('swarm.internal/')) return found;
    return pulled.has(image) ? { ...found, RepoDigests: [`${image.split(':')[0]}@${pulled.get(image)}`] } : undefined;
  };
  const engine = createServer((request, response) => {
    void answer(request).then((body) =>
      response.writeHead(body ? 200 : 404).end(Buffer.isBuffer(body) ? body : JSON.stringify(body ?? {})),
    );
  });
  await once(engine.listen(socket), 'listening');
  t.after(() => engine.close().closeAllConnections());
  installDocker(home, socket, '20.10.24');

  /** Null removes a file. */
  const write = (files: Readonly<Record<string, string | null>>): void => {
    version++;
    for (const [path, text] of Object.entries(files)) {
      mkdirSync(dirname(join(cwd, path)), { recursive: true });
      if (text === null) rmSync(join(cwd, path));
      else writeFileSync(join(cwd, path), text);
    }
  };
  const open = <Result>(path: string, read: (absolute: string) => Result): Result => {
    try {
      return read(resolve(cwd, path));
    } catch (error) {
      throw toFileError('FILE_UNREADABLE', path, error);
    }
  };
  const io: Partial<Io> = {
    cwd,
    env: { ...env, PATH: home },
    readFile: (path) => open(path, (absolute) => readFileSync(absolute, 'utf8')),
    readBytes: (path) => open(path, (absolute) => readFileSync(absolute)),
    isFolder: (path) => open(path, (absolute) => statSync(absolute).isDirectory()),
  };
  /** Checks the exit code, and returns all that the command has printed. */
  const swarm = async (line: string, code = 0, more: Partial<Io> = {}): Promise<string> => {
    const result = await run(`swarm ${line}`, { ...io, ...more, env: { ...io.env, ...more.env } });
    assert.equal(result.code, code, `${line}: ${result.err}`);
    return result.err + result.out;
  };
  return { world, cwd, registry, pulled, write, swarm };
}
