import { existsSync, mkdirSync, readdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { hasErrno } from './processes.js';
import { until } from './run.js';

/*
 * Each lab has a cgroup, which contains one for every host and one for the switch. They have two purposes: a host's
 * engine creates its containers in there, and every process in there was started by the lab. So `killAll` finds all of
 * them, even after a crash, and kills no other process.
 */

interface Hierarchy {
  mount: string;
  version: 1 | 2;
  controllers: string[];
}

/**
 * Returns where this machine's cgroup hierarchies are mounted: all of version 1 or, if there are none, that of version
 * 2.
 */
function hierarchies(): Hierarchy[] {
  const found = new Map<string, Hierarchy>();
  for (const line of readFileSync('/proc/self/mounts', 'utf8').split('\n')) {
    const [, mount = '', type, options = ''] = line.split(' ');
    if (type === 'cgroup') found.set(options, { mount, version: 1, controllers: options.split(',') });
    if (type === 'cgroup2') found.set('v2', { mount, version: 2, controllers: [] });
  }
  const all = [...found.values()];
  const version1 = all.filter((each) => each.version === 1);
  const chosen = version1.length > 0 ? version1 : all;
  if (chosen.length === 0) throw new Error('no cgroup hierarchy is mounted on this machine: no engine can run here');
  return chosen;
}

const PROCS = 'cgroup.procs';
/** With version 2, the daemons of a host are in this cgroup below the host's own (see host-start.sh). */
const INNER = 'init';

/** The only "host" that does no work. */
const SWITCH = 'switch';

const labCgroup = (mount: string, lab: string): string => join(mount, `swarm-lab-${lab}`);

/** The controllers that an engine needs. Others may be missing or in use. */
const CONTROLLERS = ['cpu', 'cpuset', 'io', 'memory', 'pids'];

/**
 * The kernel divides a busy processor among the cgroups and processes of one level. It treats a cgroup like a single
 * process, however many are in it. A host has a daemon, an engine of two processes, and containers and commands that
 * work at times. So it gets the weight of five processes, and the lab gets the sum of its hosts. Otherwise, four hosts
 * together would only get as much time as any other busy program.
 */
const HOST_WEIGHT = 5;
/** The weight of one process, and the maximum (kernel, cgroup-v1/sched-design-CFS and cgroup-v2, "cpu.weight"). */
const WEIGHTS = {
  1: { file: 'cpu.shares', one: 1024, most: 2 ** 18 },
  2: { file: 'cpu.weight', one: 100, most: 10_000 },
};

function weigh(cgroup: string, version: 1 | 2, processes: number): void {
  const { file, one, most } = WEIGHTS[version];
  const path = join(cgroup, file);
  if (existsSync(path)) writeFileSync(path, String(Math.min(most, processes * one)));
}

/** Creates the cgroups of a host. Returns the arguments with which host-start.sh enters them. */
export function createCgroups(lab: string, host: string): string[] {
  const args: string[] = [];
  for (const { mount, version, controllers } of hierarchies()) {
    const chain = [labCgroup(mount, lab), join(labCgroup(mount, lab), host)];
    let parent = mount;
    for (const folder of chain) {
      if (version === 2) enableControllers(parent);
      mkdirSync(folder, { recursive: true });
      // A new cpuset of version 1 is empty, so no process can enter it (cpuset(7)).
      if (controllers.includes('cpuset')) {
        for (const file of ['cpuset.cpus', 'cpuset.mems'])
          writeFileSync(join(folder, file), readFileSync(join(parent, file)));
      }
      parent = folder;
    }
    if (host !== SWITCH) {
      const hosts = readdirSync(labCgroup(mount, lab), { withFileTypes: true }).filter(
        (entry) => entry.isDirectory() && entry.name !== SWITCH,
      );
      weigh(parent, version, HOST_WEIGHT);
      weigh(labCgroup(mount, lab), version, HOST_WEIGHT * hosts.length);
    }
    args.push('--outer', join(parent, PROCS));
    if (version === 2) {
      mkdirSync(join(parent, INNER), { recursive: true });
      args.push('--inner', join(parent, INNER, PROCS));
    }
  }
  return args;
}

/** Microseconds. It is the kernel's default, and that of `docker run --cpus`. */
const QUOTA_PERIOD = 100_000;

function findHierarchy(controller: 'cpu' | 'memory'): Hierarchy {
  const hierarchy = hierarchies().find(({ version, controllers }) => version === 2 || controllers.includes(controller));
  if (!hierarchy) throw new Error(`this machine has no cgroup controller "${controller}"`);
  return hierarchy;
}

/** Holds all processes of a host together to this part of one core. Undefined lifts the limit. */
export function limitProcessor(lab: string, host: string, cores: number | undefined): void {
  const quota = cores === undefined ? undefined : Math.round(cores * QUOTA_PERIOD);
  const hierarchy = findHierarchy('cpu');
  const cgroup = join(labCgroup(hierarchy.mount, lab), host);
  if (hierarchy.version === 2) writeFileSync(join(cgroup, 'cpu.max'), `${quota ?? 'max'} ${QUOTA_PERIOD}`);
  else writeFileSync(join(cgroup, 'cpu.cfs_quota_us'), String(quota ?? -1));
}

/** Holds all processes of a host together to this much memory. */
export function limitMemory(lab: string, host: string, bytes: number): void {
  const { mount, version } = findHierarchy('memory');
  const file = version === 2 ? 'memory.max' : 'memory.limit_in_bytes';
  writeFileSync(join(labCgroup(mount, lab), host, file), String(bytes));
}

/** Returns the seconds of processor time of all processes that the lab, or one of its hosts, has had. */
export function usedByLab(lab: string, host = ''): number {
  const found = hierarchies().find(({ version, controllers }) => version === 2 || controllers.includes('cpuacct'));
  const read = (file: string): string => (found ? readIfThere(join(labCgroup(found.mount, lab), host, file)) : '');
  return found?.version === 1
    ? Number(read('cpuacct.usage')) / 1e9
    : Number(/^usage_usec (\d+)/m.exec(read('cpu.stat'))?.[1] ?? 0) / 1e6;
}

/** Returns the files to which a process writes its pid in order to join the host's cgroups. */
export function cgroupFiles(lab: string, host: string): string[] {
  return hierarchies().map(({ mount, version }) =>
    join(labCgroup(mount, lab), host, version === 2 ? INNER : '', PROCS),
  );
}

function enableControllers(cgroup: string): void {
  const available = readFileSync(join(cgroup, 'cgroup.controllers'), 'utf8').trim().split(' ');
  const enabled = readFileSync(join(cgroup, 'cgroup.subtree_control'), 'utf8').trim().split(' ');
  for (const controller of available) {
    if (CONTROLLERS.includes(controller) && !enabled.includes(controller))
      writeFileSync(join(cgroup, 'cgroup.subtree_control'), `+${controller}`);
  }
}

function descendants(cgroup: string): string[] {
  try {
    const below = readdirSync(cgroup, { withFileTypes: true }).filter((entry) => entry.isDirectory());
    return [...below.flatMap((entry) => descendants(join(cgroup, entry.name))), cgroup];
  } catch (error) {
    if (hasErrno(error, 'ENOENT')) return []; // removed in the meantime
    throw error;
  }
}

/** Returns the cgroups of the lab or, with `host`, of that host. The deepest come first. */
function foldersOf(lab: string, host?: string): string[] {
  return hierarchies()
    .map(({ mount }) => join(labCgroup(mount, lab), host ?? ''))
    .filter((folder) => existsSync(folder))
    .flatMap((folder) => descendants(folder));
}

export function processesOf(lab: string, host?: string): Set<number> {
  const pids = new Set<number>();
  for (const folder of foldersOf(lab, host)) {
    // A process outside this process's pid namespace is listed as 0.
    for (const line of readIfThere(join(folder, 'cgroup.procs')).split('\n'))
      if (Number(line) > 0) pids.add(Number(line));
  }
  return pids;
}

/** Kills every process of the lab or of one host, and waits until all have ended. */
export async function killAll(lab: string, host?: string): Promise<void> {
  await until(`the processes of ${host ?? 'the lab'} are gone`, () => {
    const pids = processesOf(lab, host);
    for (const pid of pids) signalIfThere(pid);
    for (const folder of foldersOf(lab, host)) thaw(folder);
    return pids.size === 0;
  });
}

/** Sends SIGSTOP to every process of a host. */
export function stopAll(lab: string, host: string): void {
  for (const pid of processesOf(lab, host)) signalIfThere(pid, 'SIGSTOP');
}

/** With cgroups of version 1, the processes of a paused container do not even die. */
function thaw(folder: string): void {
  const file = join(folder, 'freezer.state');
  if (readIfThere(file).startsWith('FROZEN')) writeFileSync(file, 'THAWED');
}

/** Removes the lab's cgroups after all of its processes have ended. */
export async function removeCgroups(lab: string, host?: string): Promise<void> {
  await until(`the cgroups of lab ${lab} are gone`, () => {
    let busy = false;
    for (const folder of foldersOf(lab, host)) {
      try {
        rmdirSync(folder);
      } catch (error) {
        if (!hasErrno(error, 'EBUSY', 'ENOENT', 'ENOTEMPTY')) throw error;
        busy = true; // the kernel releases the cgroup of a dead process with a delay
      }
    }
    return !busy;
  });
}

/** Returns an empty text for a missing file, because containers may end in the meantime. */
function readIfThere(file: string): string {
  try {
    return readFileSync(file, 'utf8');
  } catch (error) {
    if (hasErrno(error, 'ENOENT', 'ENODEV')) return '';
    throw error;
  }
}

function signalIfThere(pid: number, signal: NodeJS.Signals = 'SIGKILL'): void {
  try {
    process.kill(pid, signal);
  } catch (error) {
    if (!hasErrno(error, 'ESRCH')) throw error;
  }
}
