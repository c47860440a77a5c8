/** Decides which Node.js a new version of swarm-ts uses on a host, from the installations that the host has. No I/O. */
import { isSupportedNodejs, OLDEST_NODE } from '../../../host/nodejs-version.js';
import { isOlder } from '../release.js';
import type { Platform } from './archives.js';
import { FIND_RUNTIME } from './layout.js';

/** Prints one fact on each line, and needs only sh. `$1` is the path to which commands upload a Node.js. */
export const FACTS_SCRIPT = `echo "machine=$(uname -sm)"
echo "libc=$(getconf GNU_LIBC_VERSION 2>/dev/null || ldd --version 2>&1 | head -n 1)"
tell() { version=$("$2" --version 2>/dev/null </dev/null) && printf '%s=%s %s\\n' "$1" "$version" "$2"; }
${FIND_RUNTIME}
tell own "$(command -v node)"
tell ours "$ours"
tell sent "$1"
true`;

export interface Found {
  version: string;
  path: string;
}

export interface Facts {
  /** Such as "Linux aarch64". */
  machine: string;
  /** The version of glibc. Undefined with another C library. */
  glibc: string | undefined;
  /** The host's own Node.js, if it is new enough. */
  own: Found | undefined;
  /** The Node.js that is bundled with the installed version of swarm-ts. */
  ours: Found | undefined;
  /** The Node.js that a command has uploaded last. */
  sent: Found | undefined;
}

export function parseFacts(output: string): Facts {
  const fact = (name: string): string => new RegExp(`^${name}=(.*)$`, 'm').exec(output)?.[1] ?? '';
  const found = (name: string): Found | undefined => {
    const [, version, path] = /^v(\d\S*) (.+)$/.exec(fact(name)) ?? [];
    return version !== undefined && path !== undefined && isSupportedNodejs(version) ? { version, path } : undefined;
  };
  const glibc = /(?:glibc|GNU libc).*?(\d+\.\d+)$/i.exec(fact('libc'))?.[1];
  return { machine: fact('machine'), glibc, own: found('own'), ours: found('ours'), sent: found('sent') };
}

/** What the builds of nodejs.org need. */
const OLDEST_GLIBC = '2.28';
const BY_MACHINE = new Map<string, Platform>([
  ['Linux x86_64', 'linux-x64'],
  ['Linux aarch64', 'linux-arm64'],
]);

/** Returns the platform of nodejs.org whose builds the host can run, or why there is none. */
export function platformOf({ machine, glibc }: Facts): Platform | { why: string } {
  const platform = BY_MACHINE.get(machine);
  if (platform !== undefined && glibc !== undefined && !isOlder(glibc, OLDEST_GLIBC)) return platform;
  const library = glibc === undefined ? 'a system without glibc' : `glibc ${glibc}`;
  const install = `Install Node.js ${OLDEST_NODE.join('.')} or later from its distribution, such as with "apk add nodejs"`;
  return { why: `swarm-ts has none for ${platform === undefined ? machine : library}. ${install}` };
}

/**
 * A host that has a bundled Node.js keeps using it, so that swarmd never comes to depend on a Node.js that somebody
 * installs for other work.
 */
export const usesOwn = ({ own, ours }: Facts): boolean => own !== undefined && ours === undefined;
