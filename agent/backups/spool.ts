/**
 * Reads and cleans up the spool: the volume into which the WAL receiver, a service that streams a PostgreSQL database's
 * WAL, writes the segments. It has one folder for each "chain" (unbroken WAL history). To "gather" is to link a chain's
 * segments into PART_PATH, the folder that restic uploads. All commands run in a sandbox container, since the receiver
 * runs a user's image and may write anything at any time.
 */
import { text } from 'node:stream/consumers';
import { parseTime } from '../../lib/clock.js';
import { swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { formatMillis } from '../../lib/units.js';
import { runWithTimeout } from '../../lib/timeout.js';
import { OPEN_SEGMENT_SUFFIX, PART_PATH, SPOOL_PATH } from '../../model/volume/archive.js';
import type { ArchivePart } from '../../model/volume/calls/archive.js';
import { formatFingerprint, isWalPosition, getFingerprintRange, type WalFingerprint } from '../../model/volume/wal.js';
import { streamExec } from '../exec/exec.js';
import type { Sandbox } from './sandbox.js';

const CHAIN_ID_PATTERN = /^[\da-z]{8,}$/;
const SEGMENT_NAME_PATTERN = /^[\dA-F]{24}$/;
/** Enough for the names of 100,000 segments. */
const OUTPUT_BYTES_MAX = 4 * 2 ** 20;
/** The largest segment size that PostgreSQL allows. */
const SEGMENT_BYTES_MAX = 2 ** 30;

/**
 * Hard-links the files of chain $1 into one folder, since the receiver may rename the open segment (the one that it is
 * writing) before restic reads the file. A non-empty $2 is saved in the file `.until`, as the time and position that
 * the receiver has reached. Prints that file, and then each file name. The name of an empty file is prefixed with "-".
 */
const GATHER_SCRIPT = `
cd "${SPOOL_PATH}/$1"
rm -rf ${PART_PATH} && mkdir ${PART_PATH}
[ -z "$2" ] || { rm -rf .until; echo "$2" >.until; } || :
echo "$(head -n 1 .until 2>/dev/null)"
for file in *; do
  [ -e "$file" ] || file=\${file%${OPEN_SEGMENT_SUFFIX}}
  [ -f "$file" ] && [ ! -L "$file" ] || continue
  [ -s "$file" ] || { echo "-$file"; continue; }
  ln "./$file" ${PART_PATH}/ 2>/dev/null || ln "./\${file%${OPEN_SEGMENT_SUFFIX}}" ${PART_PATH}/
  echo "$file"
done
# Its time may not show a write that came just after restic last looked.
touch -c ${PART_PATH}/*${OPEN_SEGMENT_SUFFIX}`;

/** Sets $file to the path of the gathered segment $1. */
const FIND_SEGMENT = `file=${PART_PATH}/$1; [ -e "$file" ] || file=$file${OPEN_SEGMENT_SUFFIX}`;
/** Prints the SHA-256 of $3 bytes of the gathered segment $1, from offset $2. */
const DIGEST_SCRIPT = `${FIND_SEGMENT}; dd if="$file" bs=1048576 iflag=skip_bytes,count_bytes skip="$2" count="$3" | sha256sum`;

/** The time and the WAL position that the receiver has reached, as confirmed by the database. */
export type ReceivedWal = Pick<ArchivePart, 'until' | 'position'>;

export interface GatheredSegments extends ReceivedWal {
  /** The segment names in order, without the suffix that marks the open segment. */
  segments: string[];
  /** The segment that the receiver has created, but whose file is still empty. "" if there is none. */
  awaited: string;
}

export class WalSpool {
  readonly #sandbox: Sandbox;

  constructor(sandbox: Sandbox) {
    this.#sandbox = sandbox;
  }

  async listChains(): Promise<string[]> {
    return (
      await this.#runForLines(
        `cd ${SPOOL_PATH}; for name in *; do [ ! -d "$name" ] || [ -L "$name" ] || echo "$name"; done`,
      )
    ).filter((name) => CHAIN_ID_PATTERN.test(name));
  }

  /**
   * Fills PART_PATH, the folder that restic uploads, with the chain's current segments. `received` is saved beside the
   * segments. If it is missing or has no time, the result has the time and position that an earlier call has saved.
   */
  async gather(chain: string, received?: ReceivedWal): Promise<GatheredSegments> {
    const receivedLine = received?.until ? `${received.until} ${received.position}` : '';
    const [storedLine = '', ...files] = await this.#runForLines(GATHER_SCRIPT, chain, receivedLine);
    const [until = '', position = ''] = storedLine.split(' ');
    const names = files.map((file) => file.replace(OPEN_SEGMENT_SUFFIX, ''));
    return {
      segments: [...new Set(names.filter((name) => SEGMENT_NAME_PATTERN.test(name)))].sort(),
      awaited: names.find((name) => name.startsWith('-') && SEGMENT_NAME_PATTERN.test(name.slice(1)))?.slice(1) ?? '',
      until: Number.isNaN(parseTime(until)) ? '' : until,
      position: isWalPosition(position) ? position : '',
    };
  }

  /**
   * Whether the gathered segments match the fingerprint (a checksum of a segment up to a position), and so contain the
   * same history.
   */
  async contains({ segments }: GatheredSegments, fingerprint: WalFingerprint): Promise<boolean> {
    return segments.includes(fingerprint.segment) && (await this.#computeDigest(fingerprint)) === fingerprint.digest;
  }

  /**
   * Returns the fingerprint of the gathered WAL up to its last byte that is not zero, or "" if there is none. The WAL
   * receiver must not be writing during this call.
   */
  async computeFingerprint({ segments }: GatheredSegments): Promise<string> {
    // The last segment may exist without having been written to yet.
    for (const segment of segments.slice(-2).reverse()) {
      const end = await this.#run(
        [`${FIND_SEGMENT}; cat "$file"`, segment],
        SEGMENT_BYTES_MAX,
        measureWithoutTrailingZeros,
      );
      if (end > 0) return formatFingerprint({ segment, end, digest: await this.#computeDigest({ segment, end }) });
    }
    return '';
  }

  async removeChain(chain: string): Promise<void> {
    await this.#runForLines(`rm -rf "${SPOOL_PATH}/$1" ${PART_PATH}`, chain);
  }
  async removeSegments(chain: string, segments: readonly string[]): Promise<void> {
    await this.#runForLines(`cd "${SPOOL_PATH}/$1"; shift; rm -rf "$@" ${PART_PATH}`, chain, ...segments);
  }

  async #computeDigest(range: Omit<WalFingerprint, 'digest'>): Promise<string> {
    const { start, length } = getFingerprintRange(range);
    const [line = ''] = await this.#runForLines(DIGEST_SCRIPT, range.segment, String(start), String(length));
    return line.slice(0, 64);
  }

  async #runForLines(script: string, ...args: string[]): Promise<string[]> {
    return (await this.#run([script, ...args], OUTPUT_BYTES_MAX, text)).split('\n');
  }

  /** Time and output are bounded, since a file may be a named pipe, or a link to /dev/zero. */
  #run<Result>(
    [script, ...args]: [string, ...string[]],
    bytesMax: number,
    read: (output: AsyncIterable<Buffer>) => Promise<Result>,
  ): Promise<Result> {
    const { deps, id: containerId, signal } = this.#sandbox;
    const failure = (code: number, stderr: string): Error => createSpoolError(stderr || `exit code ${code}`);
    const exec = { containerId, command: ['sh', '-ec', script, 'sh', ...args], name: 'sh', failure };
    const timeout = limits.archive_spool_ms;
    const createTimeoutError = (): Error => createSpoolError(`a command has not ended within ${formatMillis(timeout)}`);
    return runWithTimeout(deps.commandClock, { ms: timeout, createTimeoutError, signal }, (signal) =>
      read(limitBytes(bytesMax, streamExec(deps, exec, signal))),
    );
  }
}

const createSpoolError = (why: string): Error =>
  swarmError('ARCHIVE_FAILED', { why: `cannot work in the WAL receiver's volume: ${why}` });

async function* limitBytes(bytesMax: number, source: AsyncIterable<Buffer>): AsyncIterable<Buffer> {
  let bytes = 0;
  for await (const data of source) {
    bytes += data.length;
    if (bytes > bytesMax) throw createSpoolError('it has other files than segments');
    yield data;
  }
}

async function measureWithoutTrailingZeros(source: AsyncIterable<Buffer>): Promise<number> {
  let [offset, length] = [0, 0];
  for await (const data of source) {
    if (!data.equals(Buffer.alloc(data.length))) length = offset + data.findLastIndex((byte) => byte !== 0) + 1;
    offset += data.length;
  }
  return length;
}
