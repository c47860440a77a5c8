/** The volume of a receiver, as a container of restic has it. The receiver may write to it at any time. */
import { text } from 'node:stream/consumers';
import { swarmError } from '../../lib/errors.js';
import { OPEN_SUFFIX, PART_PATH, SPOOL } from '../../model/volume/archive.js';
import { execute } from '../exec/exec.js';
import type { ResticContainer } from './container.js';

const CHAIN = /^[\da-z]{8,}$/;
const SEGMENT = /^[\dA-F]+$/;

/**
 * Links the files of the chain $1 into one folder, since the open segment may get another name before restic reads it.
 * Prints the chain's `until`, which $2 replaces, and then each name. That of an empty file begins with "-".
 */
const GATHER = `
cd "${SPOOL}/$1"
rm -rf ${PART_PATH} && mkdir ${PART_PATH}
[ -z "$2" ] || echo "$2" >.until || :
echo "$(cat .until 2>/dev/null)"
for file in *; do
  [ -e "$file" ] || file=\${file%${OPEN_SUFFIX}}
  [ -e "$file" ] || continue
  [ -s "$file" ] || { echo "-$file"; continue; }
  ln "$file" ${PART_PATH}/ 2>/dev/null || ln "\${file%${OPEN_SUFFIX}}" ${PART_PATH}/
  echo "$file"
done
# Its time may not show a write that came just after restic last looked.
touch -c ${PART_PATH}/*${OPEN_SUFFIX}`;

export interface Gathered {
  /** In their order, and without the suffix of the open one. */
  segments: string[];
  /** A segment of which the receiver has nothing yet, or "". */
  awaited: string;
  until: string;
}

export class Spool {
  readonly #container: ResticContainer;

  constructor(container: ResticContainer) {
    this.#container = container;
  }

  async chains(): Promise<string[]> {
    return (await this.#run(`ls ${SPOOL}`)).filter((name) => CHAIN.test(name));
  }

  /** Fills PART_PATH with what the chain has now. `until`: "" keeps that of the last time. */
  async gather(chain: string, until: string): Promise<Gathered> {
    const [known = '', ...files] = await this.#run(GATHER, chain, until);
    const names = files.map((file) => file.replace(OPEN_SUFFIX, ''));
    const segments = [...new Set(names.filter((name) => SEGMENT.test(name)))].sort();
    return { segments, awaited: names.find((name) => name.startsWith('-'))?.slice(1) ?? '', until: known };
  }

  async removeChain(chain: string): Promise<void> {
    await this.#run(`rm -rf "${SPOOL}/$1" ${PART_PATH}`, chain);
  }
  async removeSegments(chain: string, segments: readonly string[]): Promise<void> {
    await this.#run(`cd "${SPOOL}/$1"; shift; rm -rf "$@" ${PART_PATH}`, chain, ...segments);
  }

  /** Returns the lines that a script prints. */
  async #run(script: string, ...args: string[]): Promise<string[]> {
    const { deps, id: containerId, signal } = this.#container;
    const failure = (code: number, said: string): Error =>
      swarmError('ARCHIVE_FAILED', { why: `cannot work in the receiver's volume: ${said || `exit code ${code}`}` });
    const command = ['sh', '-ec', script, 'sh', ...args];
    return (await text(execute(deps, { containerId, command, name: 'sh', failure }, signal))).split('\n');
  }
}
