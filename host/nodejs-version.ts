/**
 * The versions of Node.js that run our programs. Old versions run this file too, so it imports nothing, and uses no
 * syntax that Node.js 12 lacks.
 */

/** The oldest release that package.json allows. */
export const OLDEST_NODEJS = 26;

export const isSupportedNodejs = (version: string): boolean => parseInt(version, 10) >= OLDEST_NODEJS;

/** Whether the program may start. If not, this prints why, and makes the process fail. */
export function acceptNodejs(program: string): boolean {
  const version = process.versions.node;
  if (isSupportedNodejs(version)) return true;
  process.stderr.write(
    `${program}: Node.js ${version} (${process.execPath}) is not supported. ` +
      `Install Node.js ${OLDEST_NODEJS} or later.\n`,
  );
  process.exitCode = 1;
  return false;
}
