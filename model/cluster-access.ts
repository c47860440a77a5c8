import type { ClusterCall, ClusterApi } from './cluster-api.js';

/** A subset of the cluster API, together with the context (caller, abort signal) to pass to its methods. */
export interface ClusterAccess<Method extends keyof ClusterApi> {
  cluster: Pick<ClusterApi, Method>;
  call: ClusterCall;
}
