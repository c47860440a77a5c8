import { readdirSync, readFileSync } from 'node:fs';
import { must } from '../../lib/assert.js';

export const TICKS_PER_SECOND = 100; // sysconf(3), _SC_CLK_TCK: the same on every Linux that Node.js supports

/** Identifies a process of this machine, even if its pid is used again later. */
export interface ProcessId {
  pid: number;
  /** Clock ticks from the machine's start to that of the process (proc(5), /proc/pid/stat, field 22). */
  start: number;
  /** Identifies the machine's last boot. */
  boot: string;
}

export function bootId(): string {
  return readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim();
}

/**
 * Reads the state of a process from its folder in proc(5), or returns undefined if it does not exist. A process has
 * ended when none of its threads remain. If it was killed, its first thread may be a zombie while others still wait for
 * a processor and keep its sockets open.
 */
export function processStat(folder: string): { start: number; ended: boolean } | undefined {
  const fields = statFields(folder);
  return fields && { start: Number(fields[19]), ended: fields[0] === 'Z' && Number(fields[17]) <= 1 };
}

/**
 * Returns the processor time of a process and of its ended children in clock ticks, or undefined if the process does
 * not exist.
 */
export function processTimes(folder: string): { parent: number; own: number; children: number } | undefined {
  const fields = statFields(folder)?.map(Number);
  if (!fields) return undefined;
  const [user = 0, system = 0, ofChildren = 0, inChildren = 0] = fields.slice(11);
  return { parent: fields[1] ?? 0, own: user + system, children: ofChildren + inChildren };
}

/** Returns the processor time of a process that exists. */
export const processorSeconds = (folder: string): number => must(processTimes(folder), folder).own / TICKS_PER_SECOND;

export const residentBytes = (folder: string): number =>
  1024 * Number(/^VmRSS:\s+(\d+)/m.exec(readFileSync(`${folder}/status`, 'utf8'))?.[1]);

/**
 * Returns a line for each process at the ends of the tree below `pid`: where it waits in the kernel, and its command.
 * For Node.js, epoll means a handle that is still open, and a futex a deadlock between its threads.
 */
export function waitsBelow(pid: number): string[] {
  const children = readdirSync('/proc').filter(
    (name) => /^\d+$/.test(name) && processTimes(`/proc/${name}`)?.parent === pid,
  );
  if (children.length > 0) return children.flatMap((child) => waitsBelow(Number(child)));
  try {
    const read = (file: string): string => readFileSync(`/proc/${pid}/${file}`, 'utf8').replaceAll('\0', ' ').trim();
    return [`in ${read('wchan')}: ${read('cmdline')}`];
  } catch (error) {
    if (hasErrno(error, 'ENOENT', 'ESRCH')) return [];
    throw error;
  }
}

/** Returns the fields of /proc/pid/stat from the third on (proc(5)). */
function statFields(folder: string): string[] | undefined {
  try {
    const stat = readFileSync(`${folder}/stat`, 'utf8');
    return stat.slice(stat.lastIndexOf(')') + 2).split(' '); // the name before it may contain spaces
  } catch (error) {
    if (hasErrno(error, 'ENOENT', 'ESRCH')) return undefined;
    throw error;
  }
}

export function thisProcess(): ProcessId {
  const found = must(processStat('/proc/self'), 'this process');
  return { pid: process.pid, start: found.start, boot: bootId() };
}

export function isAlive(id: ProcessId): boolean {
  const found = processStat(`/proc/${id.pid}`);
  return found !== undefined && !found.ended && found.start === id.start && id.boot === bootId();
}

/** Whether the error has one of these codes of the operating system. */
export function hasErrno(error: unknown, ...codes: string[]): boolean {
  const code = error instanceof Error ? (error as NodeJS.ErrnoException).code : undefined;
  return code !== undefined && codes.includes(code);
}
