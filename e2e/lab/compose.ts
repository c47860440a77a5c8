/** The real Docker Compose, on the engine of a lab's host. */
import { condaProgram } from '../images/conda.js';
import type { Lab } from './lab.js';

/** Runs `docker compose ARGS` in a project's folder, which must succeed. Returns its standard output. */
export type Compose = (host: string, folder: string, ...args: string[]) => Promise<string>;

/** Fetches version 2 from conda-forge, since Debian 12 has only the first. Throws SoftwareUnavailable. */
export async function composeIn(lab: Lab): Promise<Compose> {
  const program = await condaProgram('docker-compose', '2.*');
  return (host, folder, ...args) => lab.must(host, ['env', '--chdir', folder, program, ...args]);
}
