/**
 * Enforces feature levels in a cluster with mixed versions. No request or store write may use a feature above the
 * cluster's level, and no older client may replace a specification with fields that it does not know. The rules are in
 * levels.ts. `Control` is the gRPC service by which clients manage the cluster.
 */
import { must } from '../../../lib/assert.js';
import type { ClusterCall } from '../../../model/cluster-api.js';
import type { FeatureDetector } from '../../../model/features/features.js';
import { getServiceMethods } from '../../../proto/messages.js';
import {
  checkFeaturesAvailable,
  checkCallerLevel,
  getNodeDisplayName,
  type StoredSpec,
} from '../../rules/objects/levels.js';
import {
  resolveBackupTarget,
  resolveConfig,
  resolveDnsZone,
  resolveNode,
  resolveSecret,
  resolveService,
} from '../../rules/objects/resolve.js';
import type { WriteCheck } from '../../store/memory-store.js';
import type { StoreView } from '../../store/types.js';

/**
 * Keeps everything above the cluster's level out of the raft log, whoever writes it. An older manager would stop at a
 * kind of object that it does not know, and drop a field that it does not know.
 */
export const createWriteCheck =
  (features: FeatureDetector): WriteCheck =>
  (view, { kind, object }) => {
    // The first transaction creates the cluster object, and with it the level.
    if (view.cluster()) checkFeaturesAvailable(features, view, 'Change', { [kind]: object });
  };

/** The fields of requests that identify the specifications to replace. */
interface ReplacingRequest {
  ref?: string;
  spec?: object | null;
  rollback?: boolean;
  stack?: string;
  restores?: number;
  specs?: readonly { name: string }[];
  services?: readonly { spec?: { name: string } | null }[];
}

const toStoredSpec = (kind: string, type: string, { spec }: { spec: { name: string } }): StoredSpec => ({
  subject: `${kind} ${spec.name}`,
  type,
  spec,
});

const listStoredServiceSpecs = (view: StoreView, specs: readonly { name: string }[]): StoredSpec[] =>
  specs
    .flatMap(({ name }) => view.services.byName(name) ?? [])
    .map((service) => toStoredSpec('service', 'ServiceSpec', service));

/** The stored specifications that a method of the gRPC service `Control` replaces by those in its request. */
export const REPLACED_SPECS: Readonly<Record<string, (view: StoreView, request: ReplacingRequest) => StoredSpec[]>> = {
  UpdateService: (view, { ref = '', rollback }) =>
    rollback ? [] : [toStoredSpec('service', 'ServiceSpec', resolveService(view, ref))],
  // A deploy begins with a preview, so an outdated client is refused before its first step.
  Preview: (view, { specs = [] }) => listStoredServiceSpecs(view, specs),
  DeployStack: (view, { services = [], stack = '', restores }) => [
    ...listStoredServiceSpecs(
      view,
      services.flatMap(({ spec }) => spec ?? []),
    ),
    // In a rollback, the client sends back the stored revision whose number is `restores`.
    ...(view.stackRevisions.byStack(stack).find(({ number }) => number === restores)?.services ?? []).map((spec) =>
      toStoredSpec('the earlier version of service', 'ServiceSpec', { spec }),
    ),
  ],
  UpdateSecret: (view, { ref = '' }) => [toStoredSpec('secret', 'SecretSpec', resolveSecret(view, ref))],
  UpdateConfig: (view, { ref = '' }) => [toStoredSpec('config', 'ConfigSpec', resolveConfig(view, ref))],
  UpdateBackupTarget: (view, { ref = '' }) => [
    toStoredSpec('backup target', 'BackupTargetSpec', resolveBackupTarget(view, ref)),
  ],
  UpdateDnsZone: (view, { ref = '' }) => [toStoredSpec('DNS zone', 'DnsZoneSpec', resolveDnsZone(view, ref))],
  UpdateNode: (view, { ref = '' }) => {
    const node = resolveNode(view, ref);
    return [{ subject: `node ${getNodeDisplayName(node)}`, type: 'NodeSpec', spec: node.spec }];
  },
  UpdateCluster: (view, { spec }) =>
    spec ? [{ subject: 'the swarm', type: 'ClusterSpec', spec: view.cluster()?.spec ?? {} }] : [],
};

/**
 * Returns the check for the requests of a method of `Control`. It throws FEATURE_UNAVAILABLE if the request uses a
 * feature above the cluster's level, and CALLER_TOO_OLD if the request would replace a specification that uses a
 * feature above the client's own `featureLevel`. The second check is skipped for a client that states no level.
 */
export function createRequestCheck(
  features: FeatureDetector,
  method: string,
): (view: StoreView, request: object, call: ClusterCall) => void {
  const { requestType } = must(getServiceMethods('Control')[method], `the method ${method}`);
  return (view, request, { featureLevel }) => {
    checkFeaturesAvailable(features, view, requestType, request);
    if (featureLevel === undefined || !features.hasFeaturesAbove(featureLevel)) return;
    for (const stored of REPLACED_SPECS[method]?.(view, request) ?? [])
      checkCallerLevel(features, featureLevel, stored);
  };
}
