/** Decides which Node.js a new version of swarm-ts uses on a host, from the installations that the host has. No I/O. */
import { isSupportedNodejs, OLDEST_NODEJS } from '../../../host/nodejs-version.js';
import { isOlderVersion } from '../release.js';
import type { NodejsPlatform } from './archives.js';
import { FIND_RUNTIME_SCRIPT } from './layout.js';

/**
 * A script for the host that needs only sh, and prints lines of NAME=VALUE. Reports three installations of Node.js: the
 * host's (`own`), the one bundled with swarm-ts (`ours`, which `FIND_RUNTIME_SCRIPT` locates), and the last uploaded
 * one (`sent`), whose path is `$1`.
 */
export const RUNTIME_FACTS_SCRIPT = `echo "machine=$(uname -sm)"
echo "libc=$(getconf GNU_LIBC_VERSION 2>/dev/null || ldd --version 2>&1 | head -n 1)"
tell() { version=$("$2" --version 2>/dev/null </dev/null) && printf '%s=%s %s\\n' "$1" "$version" "$2"; }
${FIND_RUNTIME_SCRIPT}
tell own "$(command -v node)"
tell ours "$ours"
tell sent "$1"
true`;

export interface NodejsInstallation {
  version: string;
  path: string;
}

export interface RuntimeFacts {
  /** Such as "Linux aarch64". */
  machine: string;
  /** The version of glibc. Undefined with another C library. */
  glibc: string | undefined;
  /** The host's own Node.js, if it is new enough. */
  system: NodejsInstallation | undefined;
  /** The Node.js that is bundled with the installed version of swarm-ts, if it is new enough. */
  bundled: NodejsInstallation | undefined;
  /** Whether the installed version has a bundled Node.js, however old. */
  hasBundled: boolean;
  /** The Node.js that a command has uploaded last. */
  uploaded: NodejsInstallation | undefined;
}

export function parseRuntimeFacts(output: string): RuntimeFacts {
  const getFact = (name: string): string => new RegExp(`^${name}=(.*)$`, 'm').exec(output)?.[1] ?? '';
  const parseInstallation = (name: string): NodejsInstallation | undefined => {
    const [, version, path] = /^v(\d\S*) (.+)$/.exec(getFact(name)) ?? [];
    return version !== undefined && path !== undefined && isSupportedNodejs(version) ? { version, path } : undefined;
  };
  const glibc = /(?:glibc|GNU libc).*?(\d+\.\d+)$/i.exec(getFact('libc'))?.[1];
  return {
    machine: getFact('machine'),
    glibc,
    system: parseInstallation('own'),
    bundled: parseInstallation('ours'),
    hasBundled: getFact('ours') !== '',
    uploaded: parseInstallation('sent'),
  };
}

/** The oldest glibc on which the binaries from nodejs.org run. */
const OLDEST_GLIBC = '2.28';
const PLATFORM_BY_MACHINE = new Map<string, NodejsPlatform>([
  ['Linux x86_64', 'linux-x64'],
  ['Linux aarch64', 'linux-arm64'],
]);

/** Returns the platform of nodejs.org whose builds the host can run, or why there is none. */
export function resolvePlatform({ machine, glibc }: RuntimeFacts): NodejsPlatform | { why: string } {
  const platform = PLATFORM_BY_MACHINE.get(machine);
  if (platform !== undefined && glibc !== undefined && !isOlderVersion(glibc, OLDEST_GLIBC)) return platform;
  const library = glibc === undefined ? 'a system without glibc' : `glibc ${glibc}`;
  const install = `Install Node.js ${OLDEST_NODEJS} or later from its distribution. On Alpine, "apk add nodejs" needs release 3.25`;
  return { why: `swarm-ts has none for ${platform === undefined ? machine : library}. ${install}` };
}

/**
 * A host that has a bundled Node.js keeps using it, so that swarmd never comes to depend on a Node.js that somebody
 * installs for other work.
 */
export const usesSystemNodejs = ({ system, hasBundled }: RuntimeFacts): boolean => system !== undefined && !hasBundled;
