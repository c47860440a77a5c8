/**
 * The table of the RPCs of the cluster's API, built from the gRPC service `Control` in control.proto. `ClusterApi`, its
 * gRPC binding and the CLI's client are all derived from it.
 */
import type { ControlCalls } from '../gen/calls.js';
import { getServiceMethods } from '../messages.js';
import { LISTS, type ListMethod } from './lists.js';

/**
 * The name of a call on the wire. The streaming variants of list calls, such as StreamNodes, are left out. LISTS names
 * that variant for each list call.
 */
export type ControlCallName = Exclude<keyof ControlCalls, (typeof LISTS)[ListMethod]['stream']>;

export interface ControlCallInfo {
  name: ControlCallName;
  /** Its name in `ClusterApi`. */
  method: Uncapitalize<ControlCallName>;
  responseType: string;
  isStream: boolean;
}

const listStreams = new Set<string>(Object.values(LISTS).map(({ stream }) => stream));

export const CONTROL_CALLS: readonly ControlCallInfo[] = Object.entries(getServiceMethods('Control'))
  .filter(([name]) => !listStreams.has(name))
  .map(([name, { responseType, responseStream: isStream = false }]) => {
    const method = name.charAt(0).toLowerCase() + name.slice(1);
    return { name, method, responseType, isStream } as ControlCallInfo;
  });
