/**
 * The versions of Node.js that run our programs. Old versions run this file too, so it imports nothing, and uses no
 * syntax that Node.js 12 lacks.
 */

/** The releases that docs/guides/install.md recommends. */
export const RECOMMENDED_NODEJS = '24 or 26';
/** The oldest version that package.json allows. */
export const OLDEST_NODEJS = [20, 19] as const;
/** The oldest supported version of release 22. Release 21, and 22 before this version, lack `zlib.crc32`. */
const OLDEST_NODEJS_22 = [22, 2] as const;
export const SUPPORTED_NODEJS = `${OLDEST_NODEJS.join('.')} or a later ${OLDEST_NODEJS[0]}, or ${OLDEST_NODEJS_22.join('.')} or later`;

/**
 * Versions between this and `OLDEST_NODEJS` are not tested, but our programs start on them. `swarm check` warns about
 * them.
 */
const OLDEST_THAT_STARTS = [20, 15] as const;

function isAtLeast(version: string, oldest: readonly [number, number]): boolean {
  const [major = 0, minor = 0] = version.split('.').map(Number);
  if (major > OLDEST_NODEJS_22[0]) return true;
  return [oldest, OLDEST_NODEJS_22].some(([release, minMinor]) => major === release && minor >= minMinor);
}

export const isSupportedNodejs = (version: string): boolean => isAtLeast(version, OLDEST_NODEJS);
export const canStartOnNodejs = (version: string): boolean => isAtLeast(version, OLDEST_THAT_STARTS);

/** Whether the program may start. If not, this prints why, and makes the process fail. */
export function acceptNodejs(program: string): boolean {
  const version = process.versions.node;
  if (canStartOnNodejs(version)) return true;
  process.stderr.write(
    `${program}: Node.js ${version} (${process.execPath}) is not supported. ` +
      `Install Node.js ${RECOMMENDED_NODEJS}. It needs ${SUPPORTED_NODEJS}.\n`,
  );
  process.exitCode = 1;
  return false;
}
