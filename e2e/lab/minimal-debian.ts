/** A Debian as hosting companies install it, and the packages that a host may add to it. Fetched once per checkout. */
import { createHash } from 'node:crypto';
import { mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { cached, SoftwareUnavailable } from './cache.js';
import { machineSource } from './debian.js';
import { must, run, shellWord } from './run.js';

export interface MinimalDebian {
  /** The files of the system: apt, systemd, sshd and sudo. It has no Docker, Node.js, firewall or `ip`. */
  root: string;
  /** A flat repository for apt. */
  repository: string;
}

const INSTALLED = ['systemd', 'systemd-sysv', 'dbus', 'openssh-server', 'sudo'];
/** Patterns, because not every release has all. */
const OFFERED = [
  ...['docker.io', 'docker-cli', 'apparmor', 'ca-certificates', 'nftables', 'conntrack', 'iptables', 'iproute2'],
  ...['ufw', 'firewalld', 'netbase', 'wireguard-tools', 'wireguard-go', 'libatomic1', 'git', 'docker-buildx'],
].map((name) => `?exact-name(${name})`);

/** Throws SoftwareUnavailable. */
export async function minimalDebian(release = 'bookworm'): Promise<MinimalDebian> {
  const digest = createHash('sha256')
    .update([...INSTALLED, ...OFFERED].join())
    .digest('hex');
  const folder = await cached(`minimal-${release}-${digest.slice(0, 8)}`, async (draft) => {
    const [root, repository] = [join(draft, 'root'), join(draft, 'repository')];
    mkdirSync(join(repository, 'partial'), { recursive: true });
    const download = ['apt-get', '-qq', '-o', `Dir::Cache::archives=${repository}`, '-d', 'install', ...OFFERED];
    const { code, stderr } = await run([
      ...['unshare', '--mount', 'mmdebstrap', '--variant=apt', `--include=${INSTALLED.join()}`],
      `--customize-hook=APT_CONFIG=$MMDEBSTRAP_APT_CONFIG ${download.map(shellWord).join(' ')}`,
      // Saves time, in the hosts too.
      ...['force-unsafe-io', 'path-exclude=/usr/share/doc/*', 'path-exclude=/usr/share/locale/*'].map(
        (option) => `--dpkgopt=${option}`,
      ),
      ...[release, root, `deb ${await machineSource()} ${release} main`],
    ]);
    const end = stderr.slice(-1_000).replaceAll(/https?:\S+/g, 'its source');
    if (code !== 0) throw new SoftwareUnavailable(`mmdebstrap cannot install Debian ${release}: ${end}`);
    await writeIndex(repository);
  });
  return { root: join(folder, 'root'), repository: join(folder, 'repository') };
}

/** Turns a folder into which apt has downloaded packages into a flat repository. */
export async function writeIndex(repository: string): Promise<void> {
  for (const name of ['partial', 'lock']) rmSync(join(repository, name), { recursive: true, force: true });
  const entries: string[] = [];
  for (const [index, name] of readdirSync(repository).entries()) {
    const file = join(repository, `${index}.deb`); // apt's names have characters that a URL must escape
    renameSync(join(repository, name), file);
    const data = readFileSync(file);
    const sum = createHash('sha256').update(data).digest('hex');
    const fields = await must(['dpkg-deb', '--field', file]);
    entries.push(`${fields}Filename: ./${index}.deb\nSize: ${data.length}\nSHA256: ${sum}\n`);
  }
  writeFileSync(join(repository, 'Packages'), entries.join('\n'));
}
