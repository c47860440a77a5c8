/** Chooses the scenarios of the second tier that run on the software which users have today. */
import { SoftwareUnavailable } from '../e2e/lab/cache.js';
import { CURRENT_SOFTWARE, foldersOf, toFlags, toVariables, usualSoftware } from '../e2e/lab/software.js';
import { getTestFileName, type Setup } from './run-tests.js';
import { wantsCurrentSoftware } from './tiers.js';
import { readSource } from './unit.js';

/**
 * Fetches the current software, and returns the setups of the files that ask for it. Software that was chosen for the
 * whole run has precedence. If the download fails, the files run on the machine's software, but CI fails.
 */
export async function prepareSetups(files: string[], { inCi }: { inCi: boolean }): Promise<Record<string, Setup>> {
  const chosen = files.filter((path) => wantsCurrentSoftware(readSource(path)));
  if (chosen.length === 0 || toFlags(usualSoftware()).length > 0) return {};
  try {
    await foldersOf(CURRENT_SOFTWARE);
  } catch (error) {
    if (inCi || !(error instanceof SoftwareUnavailable)) throw error;
    console.log(`All scenarios run on the software of this machine: ${error.message}`);
    return {};
  }
  const flags = toFlags(CURRENT_SOFTWARE).join(' ');
  console.log(`${chosen.length} of ${files.length} scenarios run on current software: ${flags}`);
  const createSetup = (path: string): Setup => ({
    variables: toVariables(CURRENT_SOFTWARE),
    label: 'on current software',
    command: `npm run e2e -- ${flags} ${getTestFileName(path)}`,
  });
  return Object.fromEntries(chosen.map((path) => [path, createSetup(path)]));
}
