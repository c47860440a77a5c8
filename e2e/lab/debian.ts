/**
 * Programs of other Debian releases, for hosts of a lab. The machine's own apt fetches them from the machine's own
 * source. They are unpacked in the cache and not installed.
 */
import { existsSync, lstatSync, mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { getErrorMessage } from '../../lib/errors.js';
import { cached, SoftwareUnavailable } from './cache.js';
import { must, run, shellWord } from './run.js';

export type Kind = 'engine' | 'tools';

interface Packages {
  names: readonly string[];
  /** Packages that only some releases have. */
  more: readonly string[];
  programs: readonly string[];
  /**
   * Whether the programs start with the libraries of their release, including the C library. An engine cannot, because
   * it also starts itself by its own file. It uses the machine's libraries.
   */
  withLibraries: boolean;
  /** Whether the programs need their files in /usr/share. */
  withData?: boolean;
  /** Default: the machine's processor. */
  arch?: string;
}

const PACKAGES: Record<Kind, Packages> = {
  engine: {
    names: ['docker.io', 'containerd'],
    more: ['docker-cli'],
    programs: ['dockerd', 'docker', 'docker-proxy', 'containerd', 'containerd-shim-runc-v2', 'ctr'],
    withLibraries: false,
  },
  tools: {
    names: ['nftables', 'iproute2', 'conntrack'],
    more: [],
    programs: ['nft', 'ip', 'bridge', 'ss', 'conntrack'],
    withLibraries: true,
  },
};

const KEYRING = '/usr/share/keyrings/debian-archive-keyring.gpg';
const APT = ['-o', 'Acquire::Retries=3', '-o', 'APT::Update::Error-Mode=any', '-o', 'APT::Sandbox::User=root'];

/** Returns the folder with a release's programs. Fetches them if necessary. Throws SoftwareUnavailable. */
export async function programsOf(kind: Kind, release: string): Promise<string> {
  if (!/^[a-z][a-z-]*$/.test(release))
    throw new Error(`"${release}" is no Debian release: say installed, trixie or sid`);
  const folder = await cached(`${kind}-${release}`, async (draft, place) => {
    await fetch(kind, PACKAGES[kind], release, draft);
    mkdirSync(join(draft, 'bin'));
    for (const program of PACKAGES[kind].programs) {
      const path = find(join(draft, 'root'), ['usr/sbin', 'usr/bin', 'sbin', 'bin'], (name) => name === program);
      if (path === undefined) continue; // this release does not have the program
      const script = PACKAGES[kind].withLibraries ? withLibraries(draft, path) : `exec ${shellWord(path)} "$@"`;
      const text = `#!/bin/sh\n${script.replaceAll(draft, place)}\n`;
      writeFileSync(join(draft, 'bin', program), text, { mode: 0o755 });
    }
  });
  return join(folder, 'bin');
}

/**
 * Returns the path of a program that has a package of its own name, and needs no newer library than this machine has.
 * Throws SoftwareUnavailable.
 */
export async function programOf(name: string, release: string, place = 'usr/bin'): Promise<string> {
  const packages = { names: [name], more: [], withLibraries: false };
  const folder = await cached(`${name}-${release}`, (draft) => fetch(name, packages, release, draft));
  return join(folder, 'root', place, name);
}

/** Returns a folder with a package and all that it needs, including the C library. Throws SoftwareUnavailable. */
export async function rootOf(name: string, release: string): Promise<string> {
  const packages = { names: [name], more: [], withLibraries: true };
  return join(await cached(`${name}-${release}-root`, (draft) => fetch(name, packages, release, draft)), 'root');
}

/** Like `getClusterRoot`, for several packages and another processor, such as "arm64". */
export async function foreignRootOf(names: readonly string[], release: string, arch: string): Promise<string> {
  const name = `${names.join('_')}-${release}-${arch}`;
  const packages = { names, more: [], withLibraries: true, arch };
  return join(await cached(name, (draft) => fetch(name, packages, release, draft)), 'root');
}

/** Like `getClusterRoot`, for several packages with their data. */
export async function systemOf(names: readonly string[], release: string): Promise<string> {
  const name = `${names.join('_')}-${release}`;
  const packages = { names, more: [], withLibraries: true, withData: true };
  return join(await cached(name, (draft) => fetch(name, packages, release, draft)), 'root');
}

/** Returns the start of a command line that runs a program with the libraries below `root`. */
export function loaderOf(root: string): [loader: string, ...options: string[]] {
  const libraries = ['lib', 'usr/lib']
    .map((each) => join(root, each))
    .filter((each) => existsSync(each))
    .flatMap((each) => readdirSync(each).flatMap((name) => (name.endsWith('-linux-gnu') ? [join(each, name)] : [])));
  const loader = libraries.flatMap((each) => find(each, ['.'], (name) => /^ld-.*\.so/.test(name)) ?? [])[0];
  if (loader === undefined) throw new Error(`${root} has no C library`);
  return [loader, '--library-path', libraries.join(':')];
}

/** Fetches the packages, and unpacks them into the subfolder `root`. */
async function fetch(
  what: string,
  packages: Omit<Packages, 'programs'>,
  release: string,
  folder: string,
): Promise<void> {
  const { names, more, withLibraries, withData, arch } = packages;
  const archives = join(folder, 'archives');
  for (const each of ['sources', 'lists/partial', 'archives/partial'])
    mkdirSync(join(folder, each), { recursive: true });
  writeFileSync(join(folder, 'status'), '');
  writeFileSync(join(folder, 'sources/release.sources'), sourceOf(await machineSource(), release));
  const options = [
    ...APT,
    ...Object.entries({
      'Dir::Etc::sourcelist': '/dev/null',
      'Dir::Etc::sourceparts': join(folder, 'sources'),
      'Dir::State::lists': join(folder, 'lists'),
      'Dir::Cache': folder,
      'Dir::Cache::archives': archives,
      // An empty list of installed packages makes apt fetch the libraries too.
      'Dir::State::status': join(folder, 'status'),
      'Dir::State::extended_states': join(folder, 'extended'),
      'Debug::NoLocking': '1',
      ...(arch !== undefined && { 'APT::Architecture': arch, 'APT::Architectures': arch }),
    }).flatMap(([name, value]) => ['-o', `${name}=${value}`]),
  ];
  try {
    await must(['apt-get', ...options, 'update', '-qq']);
    const known = (await must(['apt-cache', ...options, 'pkgnames'])).split('\n');
    const wanted = [...names, ...more.filter((name) => known.includes(name))];
    const how = withLibraries ? ['install', '-y', '--download-only', '--no-install-recommends'] : ['download'];
    await must(['apt-get', ...options, '-qq', ...how, ...wanted], { cwd: archives });
  } catch (error) {
    const detail = getErrorMessage(error).replaceAll(/https?:\S+/g, 'its source');
    throw new SoftwareUnavailable(`apt cannot fetch the ${what} of Debian ${release}: ${detail}`, { cause: error });
  }
  const root = join(folder, 'root');
  for (const archive of readdirSync(archives).filter((name) => name.endsWith('.deb')))
    await must(['dpkg', '-x', join(archives, archive), root]);
  for (const each of ['archives', 'lists', 'pkgcache.bin', 'srcpkgcache.bin', ...(withData ? [] : ['root/usr/share'])])
    rmSync(join(folder, each), { recursive: true, force: true });
}

/** Returns the site from which this machine gets its own packages. */
export async function machineSource(): Promise<string> {
  const query = ['indextargets', '--format', '$(SITE) $(RELEASE)', 'Created-By: Packages', 'Component: main'];
  const { stdout } = await run(['apt-get', ...query]).catch(() => ({ stdout: '' }));
  const sources = stdout.split('\n').map((line) => line.split(' '));
  const site = sources.find(([, release = '-']) => !/[-/]/.test(release))?.[0]; // neither "-updates" nor "-security"
  if (site === undefined) throw new SoftwareUnavailable('this machine has no apt with a source of Debian');
  return site;
}

export const sourceOf = (site: string, release: string): string =>
  `Types: deb\nURIs: ${site}\nSuites: ${release}\nComponents: main\nSigned-By: ${KEYRING}\n`;

/**
 * Returns the path of the first file with a wanted name. Ignores symbolic links, because absolute ones lead out of the
 * root.
 */
function find(root: string, folders: readonly string[], isWanted: (name: string) => boolean): string | undefined {
  for (const folder of folders.map((each) => join(root, each)).filter((each) => existsSync(each))) {
    const name = readdirSync(folder).find((each) => isWanted(each) && lstatSync(join(folder, each)).isFile());
    if (name !== undefined) return join(folder, name);
  }
  return undefined;
}

const withLibraries = (folder: string, program: string): string =>
  `exec ${[...loaderOf(join(folder, 'root')), program].map(shellWord).join(' ')} "$@"`;
