/*
 * Finds out which programs use the processor time of a lab. Most processes end too soon for sampling, so the kernel
 * writes a record of each: acct(2) applies to the pid namespace of one host, with its containers.
 */
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { inHost, type RunningHost } from './host.js';
import { hasErrno, isAlive, TICKS_PER_SECOND } from './processes.js';
import { run } from './run.js';
import { hostDir } from './state.js';

export interface ProgramUse {
  program: string;
  processes: number;
  seconds: number;
}

/** A message from a test process to its parent, when a lab ends. */
export interface UsedByLab {
  type: 'used by lab';
  /** More than the sum of the programs, since the kernel rounds each record down to hundredths. */
  seconds: number;
  programs: ProgramUse[];
}

/** Node.js cannot make this system call, but every Debian has Perl. */
const SYS_ACCT: Partial<Record<string, number>> = { x64: 163, arm64: 89 };
/** Offsets in `struct acct_v3` of acct(5). */
const RECORD = { version: 1, pid: 16, user: 32, system: 34, name: 48, size: 64 };
/** A record has the name of the thread that ended last. These are the threads of Node.js. */
const NODE = /^(node|MainThread|V8Worker|libuv-worker|DelayedTask|SignalInspector|WorkerThread)/;
const SAMPLE_MS = 3000;

/** The time from the start of a host to its end. Process ids begin anew with each. */
interface Boot {
  host: RunningHost;
  file: string;
  /** By pid. They tell the programs apart that Node.js runs. */
  commandLines: Map<number, string>;
}

export class Accounting {
  readonly #boots: Boot[] = [];
  #sampler: NodeJS.Timeout | undefined;

  /** On a kernel without process accounting, the file stays empty. */
  async begin(host: RunningHost): Promise<void> {
    const call = SYS_ACCT[process.arch];
    if (call === undefined) return;
    const name = `processes-${this.#boots.length}.acct`;
    const file = join(hostDir(host.lab, host.name), name);
    writeFileSync(file, '');
    this.#boots.push({ host, file, commandLines: new Map() });
    this.#sampler ??= setInterval(() => this.#boots.forEach(sample), SAMPLE_MS).unref();
    await run(inHost(host, ['perl', '-e', `syscall ${call}, $ARGV[0]`, `/run/lab/${name}`]));
  }

  /** Returns the use by all processes that have ended. */
  end(): ProgramUse[] {
    clearInterval(this.#sampler);
    const boots = this.#boots.splice(0).filter(({ file }) => existsSync(file)); // another process may remove the lab
    return byProgram(boots.flatMap(({ file, commandLines }) => readRecords(readFileSync(file), commandLines)));
  }
}

function sample({ host, commandLines }: Boot): void {
  if (!isAlive(host.init)) return;
  const proc = `/proc/${host.init.pid}/root/proc`;
  try {
    for (const pid of readdirSync(proc).map(Number).filter(Boolean)) {
      const line = readFileSync(`${proc}/${pid}/cmdline`, 'utf8');
      if (line !== '') commandLines.set(pid, line);
    }
  } catch (error) {
    // A process or the host is ending. The next sample has the processes that remain.
    if (!hasErrno(error, 'ENOENT', 'ESRCH', 'EACCES')) throw error;
  }
}

function readRecords(bytes: Buffer, commandLines: Boot['commandLines']): ProgramUse[] {
  const uses: ProgramUse[] = [];
  for (let at = 0; at + RECORD.size <= bytes.length && bytes[at + RECORD.version] === 3; at += RECORD.size) {
    const [name = ''] = bytes.toString('latin1', at + RECORD.name, at + RECORD.size).split('\0');
    const program = NODE.test(name) ? nodeProgram(commandLines.get(bytes.readUInt32LE(at + RECORD.pid))) : name;
    const ticks = expand(bytes.readUInt16LE(at + RECORD.user)) + expand(bytes.readUInt16LE(at + RECORD.system));
    uses.push({ program, processes: 1, seconds: ticks / TICKS_PER_SECOND });
  }
  return uses;
}

/** A "comp_t" has 13 bits of mantissa, and an exponent to the base 8. */
const expand = (packed: number): number => (packed & 0x1fff) * 8 ** (packed >> 13);

/** Node.js counts as a command if it ends between two samples. */
function nodeProgram(commandLine: string | undefined): string {
  if (commandLine === undefined) return 'swarm';
  if (/\b(swarmd|node\/main\.js)\0/.test(commandLine)) return 'swarmd';
  return /\b(swarm|cli\/main\.js)\0/.test(commandLine) ? 'swarm' : 'node';
}

/** Adds up the uses of each program. The most expensive program is first. */
export function byProgram(uses: readonly ProgramUse[]): ProgramUse[] {
  const sums = new Map<string, ProgramUse>();
  for (const { program, processes, seconds } of uses) {
    const sum = sums.get(program) ?? { processes: 0, seconds: 0 };
    sums.set(program, { program, processes: sum.processes + processes, seconds: sum.seconds + seconds });
  }
  return [...sums.values()].sort((a, b) => b.seconds - a.seconds);
}
