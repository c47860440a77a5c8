/** Makes a day of log lines twice: in a node's store, and in a file for zgrep. */
import { appendFile } from 'node:fs/promises';
import { gzipSync } from 'node:zlib';
import { LogArchive } from '../../agent/kept-logs/archive.js';
import type { KeptLine } from '../../agent/kept-logs/block.js';
import { DAY, SystemClock } from '../../lib/clock.js';
import { silentLog } from '../../lib/log.js';
import { SeededRandom } from '../../lib/random.js';
import { toLogStamp } from '../../lib/log-stamp.js';
import { createLogHost } from '../../node/log-host.js';

export const SERVICE = 'shop';
const TASKS = 4;
/** The text repeats after so many bytes. Compression looks back only 32 KiB. */
const ROUND_BYTES = 16 * 2 ** 20;
const LINES_AT_ONCE = 100;

/** One line in 1,000 is an error, and one in a round has "deadlock". */
function round(): Buffer[] {
  const random = new SeededRandom(1);
  const hex = (): string => random.int(2 ** 30).toString(16);
  const lines = [Buffer.from('{"level":"error","status":503,"msg":"deadlock in transaction 4711"}')];
  for (let bytes = 0; bytes < ROUND_BYTES;) {
    const [level, status] = lines.length % 1000 ? ['info', 200] : ['error', 500];
    const path = `/api/${['orders', 'users', 'carts'][random.int(3)]}/${random.int(100_000)}`;
    const fields = {
      level,
      status,
      method: 'GET',
      path,
      ms: random.int(900),
      trace: hex() + hex(),
      msg: 'request done',
    };
    const line = Buffer.from(JSON.stringify(fields));
    lines.push(line);
    bytes += line.length + 1;
  }
  return lines;
}

/** The node's swarmd must be stopped. Its engine would take many minutes to deliver so much. */
export async function fill(stateDir: string, gzipFile: string, bytes: number): Promise<void> {
  const clock = new SystemClock();
  const options = { clock, log: silentLog };
  const archive = new LogArchive({ ...createLogHost(stateDir, options), ...options, origins: () => [] });
  const texts = round();
  const zipped = gzipSync(`${texts.join('\n')}\n`);
  const rounds = Math.ceil(bytes / ROUND_BYTES);
  const first = clock.now() - DAY;
  for (let i = 0; i < rounds; i++) {
    await appendFile(gzipFile, zipped);
    for (let at = 0; at < texts.length; at += LINES_AT_ONCE) {
      const task_id = `task${(at / LINES_AT_ONCE) % TASKS}`;
      const timestamp = toLogStamp(first + (DAY * (i + at / texts.length)) / rounds);
      const lines = texts
        .slice(at, at + LINES_AT_ONCE)
        .map((data): KeptLine => ({ timestamp, stream: 'stdout', data }));
      if (!(await archive.waitForRoom(task_id))) throw new Error('the disk is too full');
      archive.add({ task_id, service_id: '', service_name: SERVICE, stack: '', slot: 1, requests: false }, lines);
    }
  }
  await archive.close();
}
