/** The interface to the kernel's resource usage counters. kernel-meter.ts implements it. */
import type { HostSample } from '../../proto/gen/swarm/v1/HostSample.js';
import type { Counted } from '../../model/usage/use.js';

export interface RunningContainer {
  id: string;
  /** The container's first process, as the engine reports it. */
  pid: number;
}

export interface Reading {
  /** Its `use` field holds cumulative totals, not rates. */
  host: HostSample;
  /** By container id. Containers whose cgroups were not found are left out. */
  containers: ReadonlyMap<string, Counted>;
}

/** The folders whose disks are measured. */
export interface Folders {
  /** The engine's data folder. Undefined until the engine has answered. */
  engine: string | undefined;
  state: string;
}

export interface Meter {
  /** Leaves out counters that cannot be read. */
  read(containers: readonly RunningContainer[], folders: Folders): Promise<Reading>;
}
