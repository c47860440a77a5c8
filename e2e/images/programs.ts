import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join, normalize } from 'node:path';
import { busybox } from '../lab/image.js';
import { must } from '../lab/run.js';
import { file, folder, layerOf, link, text, type Entry, type Layer } from './layer.js';

/** Programs of this machine, by their paths in the image. */
type Programs = Readonly<Record<string, string>>;

/**
 * Returns programs with the shared libraries that they load, at the paths where the loader looks for them. `root`: a
 * folder with unpacked packages, whose libraries take precedence over those of this machine.
 */
export async function programs(paths: Programs, root?: string): Promise<Entry[]> {
  const files = new Map(Object.entries(paths));
  for (const [inside, outside] of await librariesOf(Object.values(paths), root)) files.set(inside, outside);
  return [...files].map(([inside, outside]) => file(inside, outside, 0o755));
}

/** Returns the libraries by their paths in the image. */
async function librariesOf(paths: readonly string[], root: string | undefined): Promise<Map<string, string>> {
  const env = { LC_ALL: 'C', LD_LIBRARY_PATH: root === undefined ? '' : libraryFolders(root).join(':') };
  const found = new Map<string, string>();
  for (const line of (await must(['ldd', ...paths], { env })).split('\n')) {
    const [, name = '', missing] = /^\s+(\S+) => (not found)/.exec(line) ?? [];
    if (missing) throw new Error(`${paths.join(' or ')} needs ${name}, which no package has brought`);
    const [, path] = /^\s+(?:\S+ => )?(\/\S+) \(0x/.exec(line) ?? [];
    if (path === undefined) continue;
    const own = root !== undefined && path.startsWith(`${root}/`);
    found.set(normalize(path.slice(own ? root.length + 1 : 1)), path);
  }
  return found;
}

/** Debian stores libraries in a folder named after the machine's architecture. */
export function libraryFolders(root: string): string[] {
  return ['lib', 'usr/lib']
    .filter((below) => existsSync(join(root, below)))
    .flatMap((below) => {
      const names = readdirSync(join(root, below)).filter((name) => name.endsWith('-linux-gnu'));
      return names.map((name) => join(root, below, name));
    });
}

const PASSWD = `root:x:0:0:root:/root:/bin/sh
nobody:x:65534:65534:nobody:/tmp:/bin/false
`;
const GROUP = 'root:x:0:\nnogroup:x:65534:\n';

/** User id of servers that do not run as root. */
export const UID = 999;

/** A shell with tools as Alpine has them: Debian's static busybox. */
async function busyboxTools(): Promise<Entry[]> {
  const { path, commands } = await busybox();
  return [file('bin/busybox', path, 0o755), ...commands.map((command) => link(`bin/${command}`, 'busybox'))];
}

/** A shell with tools as Debian's slim images have them, from this machine. So there is no `ps`, `nc` or `wget`. */
export async function debianTools(): Promise<Entry[]> {
  const packages = ['dash', 'bash', 'coreutils', 'findutils', 'grep', 'sed', 'mawk', 'tar', 'gzip', 'hostname'];
  const listed = (await must(['dpkg-query', '--listfiles', ...packages])).split('\n');
  const paths = [
    ...listed.filter((path) => /^(\/usr)?\/s?bin\/[^/]+$/.test(path)),
    '/usr/bin/flock',
    '/usr/bin/setsid',
  ];
  const isScript = (path: string): boolean => readFileSync(path).toString('latin1', 0, 2) === '#!';
  const compiled = paths.filter((path) => !isScript(path));
  return [
    ...(await programs(Object.fromEntries(compiled.map((path) => [path.slice(1), path])))),
    ...paths.filter(isScript).map((path) => file(path.slice(1), path, 0o755)),
    link('usr/bin/awk', 'mawk'),
  ];
}

/**
 * Returns what programs expect of a system: users, a shell with tools, the configuration for name lookups, and a folder
 * for temporary files. `user`: an additional user with UID, and its home folder.
 */
export async function base(
  user?: { name: string; home: string; mode?: number },
  tools = busyboxTools,
): Promise<Entry[]> {
  const more = user ? [`${user.name}:x:${UID}:${UID}::/${user.home}:/bin/sh\n`, `${user.name}:x:${UID}:\n`] : ['', ''];
  return [
    ...(await tools()),
    text('etc/passwd', `${PASSWD}${more[0] ?? ''}`),
    text('etc/group', `${GROUP}${more[1] ?? ''}`),
    text('etc/nsswitch.conf', 'hosts: files dns\n'),
    folder('tmp', 0o1777),
    folder('root', 0o700),
    ...(user ? [folder(user.home, user.mode ?? 0o700, UID)] : []),
  ];
}

/** The base layer for JavaScript programs: the Node.js that runs this process, and `base`. */
export const nodeLayer = async (): Promise<Layer> =>
  layerOf([...(await base()), ...(await programs({ 'usr/local/bin/node': process.execPath }))]);
