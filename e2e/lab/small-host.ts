/** Gives a lab host the memory of a small server. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { limitMemory } from './cgroups.js';
import type { Lab } from './lab.js';

const MIB = 2 ** 20;
/** What the kernel of a server with 1 GB reports as its memory. */
const TOTAL_MIB = 960;
/** A lab host is charged neither for a kernel and systemd, nor for the files of programs that other hosts also run. */
const UNCHARGED_MIB = 260;

/** The host's programs are told that all of its memory is available, so none of them holds back more than on a server. */
export async function limitToOneGigabyte(lab: Lab, host: string): Promise<void> {
  limitMemory(lab.name, host, (TOTAL_MIB - UNCHARGED_MIB) * MIB);
  const script = `sed -E 's/^(MemTotal|MemFree|MemAvailable):.*/\\1: ${TOTAL_MIB * 1024} kB/' /proc/meminfo >/run/meminfo
    mount --bind /run/meminfo /proc/meminfo`;
  await lab.must(host, ['sh', '-ec', script]);
}

/** Returns the programs that the kernel has killed on the host for lack of memory, also those in containers. */
export async function listOomKills(lab: Lab, host: string): Promise<string[]> {
  const { stdout } = await promisify(execFile)('dmesg', { maxBuffer: 64 * MIB });
  const kill = new RegExp(`oom-kill:.*task_memcg=/swarm-lab-${lab.name}/${host}\\b[^,]*,task=([^,]+)`, 'g');
  return [...stdout.matchAll(kill)].map(([, program = '']) => program);
}
