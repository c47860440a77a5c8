/** How a lab host differs from an installation, and why. Any other difference fails the scenario `vm/installation`. */
import type { DaemonFacts } from './daemon-facts.js';

export interface HostDifference {
  /** Names of facts in daemon-facts.ts. Whether they differ may depend on the machine. */
  facts: readonly string[];
  reason: string;
}

export const HOST_DIFFERENCES: readonly HostDifference[] = [
  {
    facts: ['OOM score', 'limit of open files'],
    reason: 'Lowering the score and raising a hard limit need CAP_SYS_RESOURCE. Without it, the score is 100.',
  },
  {
    facts: ['status CapEff', 'status CapBnd', 'status NoNewPrivs', 'status Seccomp'],
    reason: 'A process of the lab cannot have rights that the container or sandbox of the tests lacks.',
  },
  {
    facts: ['limit of processes', 'limit of pending signals'],
    reason: 'The kernel derives both from the size of the memory.',
  },
  {
    facts: ['limit of core file size', 'limit of locked memory', 'limit of stack size'],
    reason: 'The lab inherits them from the machine. The unit does not set them, and swarmd does not depend on them.',
  },
  {
    facts: ['first process', 'cgroup', 'variable MEMORY_PRESSURE_WATCH', 'variable MEMORY_PRESSURE_WRITE'],
    reason: 'An ordinary lab host has no systemd, which gives a service its cgroup, and points to its pressure file.',
  },
  {
    facts: ['cgroup file system', 'engine cgroup driver'],
    reason: "Lab hosts have the machine's version of cgroups, and their engines manage them without systemd.",
  },
  {
    facts: ['file descriptor 1', 'file descriptor 2'],
    reason: "A pipe stands for the journal's socket. Both have a reader, and neither is a file.",
  },
  {
    facts: ['security modules', 'security label', 'engine security options'],
    reason: 'AppArmor belongs to the kernel, which lab hosts share with the machine.',
  },
  {
    facts: ['file system of /tmp', 'mount flags of /tmp'],
    reason: "Lab hosts have the machine's /tmp, because scenarios hand them files there.",
  },
  {
    facts: ['file system of /', 'file system of /var/lib/swarm', 'mount flags of /dev/shm'],
    reason: 'These are file systems of the machine.',
  },
  {
    facts: ['engine version', 'engine storage driver', 'Node.js'],
    reason: "A lab host has the machine's software, unless the test run chooses that of Debian 13.",
  },
];

/** Returns a line for each fact that differs without a row in the table. */
export function listUnexplainedDifferences(installed: DaemonFacts, lab: DaemonFacts): string[] {
  const explained = new Set(HOST_DIFFERENCES.flatMap(({ facts }) => facts));
  return [...new Set([...installed.keys(), ...lab.keys()])]
    .filter((name) => installed.get(name) !== lab.get(name) && !explained.has(name))
    .map(
      (name) => `${name}: "${installed.get(name) ?? 'none'}" when installed, "${lab.get(name) ?? 'none'}" in the lab`,
    );
}
