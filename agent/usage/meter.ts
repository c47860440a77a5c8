/** The interface to the kernel's counters. kernel-meter.ts implements it. */
import type { HostSample } from '../../proto/gen/swarm/v1/HostSample.js';
import type { Counted } from '../../model/usage/use.js';

export interface RunningContainer {
  id: string;
  /** Its first process, as the engine reports it. */
  pid: number;
}

export interface Reading {
  /** Its `use` holds totals, not rates. */
  host: HostSample;
  /** By the container's id. Lacks those whose cgroups were not found. */
  containers: ReadonlyMap<string, Counted>;
}

/** The folders whose disks are measured. */
export interface Folders {
  /** Undefined until the engine has answered. */
  engine: string | undefined;
  state: string;
}

export interface Meter {
  /** Leaves out what it cannot read. */
  read(containers: readonly RunningContainer[], folders: Folders): Promise<Reading>;
}
