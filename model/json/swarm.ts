/** Converts the cluster object to and from the JSON of the Docker API, whose form differs from our messages. */
import { limits } from '../../lib/limits.js';
import type { ClusterSpecInput } from '../../proto/gen/swarm/v1/ClusterSpec.js';
import type { Cluster, ClusterSpec } from '../../proto/types.js';
import { fromApiJson } from '../../proto/api-json-read.js';
import { getAddressPools } from '../network/pools.js';
import { toTlsInfoJson } from './node.js';
import { ANY_OBJECT, parseWithShape, type JsonShape } from './shape.js';

const DEFAULT_DATA_PATH_PORT = 4789;
const CFSSL = 'cfssl';

/** Returns the part of `/info` about the cluster. */
export function toClusterInfoJson(cluster: Cluster): object {
  const { id, version, created_at, updated_at, spec, root_ca } = cluster;
  return {
    ID: id,
    Version: { Index: version.index },
    CreatedAt: created_at,
    UpdatedAt: updated_at,
    Spec: toSwarmSpecJson(spec),
    TLSInfo: toTlsInfoJson(root_ca),
    RootRotationInProgress: root_ca.rotation !== null,
    DefaultAddrPool: getAddressPools(cluster).pools,
    SubnetSize: getAddressPools(cluster).prefix,
    DataPathPort: cluster.data_path_port || DEFAULT_DATA_PATH_PORT,
  };
}

/** Returns the response to `GET /swarm`. */
export function toSwarmJson(cluster: Cluster): object {
  const { worker_join_token: Worker, manager_join_token: Manager } = cluster.root_ca;
  return { ...toClusterInfoJson(cluster), JoinTokens: { Worker, Manager } };
}

function toSwarmSpecJson(spec: ClusterSpec): object {
  const externalCas = spec.external_cas.map(({ url, options, ca_cert }) => ({
    Protocol: CFSSL,
    URL: url,
    ...(Object.keys(options).length > 0 && { Options: options }),
    CACert: ca_cert.toString(),
  }));
  return {
    Name: spec.name,
    Labels: spec.labels,
    Orchestration: { TaskHistoryRetentionLimit: spec.task_history_retention_limit ?? 5 },
    Raft: toRaftJson(spec.raft),
    Dispatcher: { HeartbeatPeriod: spec.heartbeat_period },
    CAConfig: {
      NodeCertExpiry: spec.node_cert_expiry,
      ...(externalCas.length > 0 && { ExternalCAs: externalCas }),
      ...(spec.force_rotate > 0 && { ForceRotate: spec.force_rotate }),
    },
    TaskDefaults: {},
    EncryptionConfig: { AutoLockManagers: spec.encryption_config?.auto_lock_managers ?? false },
  };
}

/**
 * Shows Docker's defaults for the settings that are not set. Our managers then behave as Docker's managers do with
 * those defaults.
 */
function toRaftJson(raft: ClusterSpec['raft']): object {
  return {
    SnapshotInterval: raft?.snapshot_interval || limits.raft_snapshot_entries,
    KeepOldSnapshots: raft?.keep_old_snapshots ?? 0,
    LogEntriesForSlowFollowers: raft?.log_entries_for_slow_followers || 500,
    ElectionTick: raft?.election_tick || 10,
    HeartbeatTick: raft?.heartbeat_tick || 1,
  };
}

interface SwarmSpec {
  Labels?: Record<string, string> | null;
  Orchestration?: { TaskHistoryRetentionLimit?: number | null } | null;
  Dispatcher?: { HeartbeatPeriod?: number | null } | null;
  Raft?: object | null;
  CAConfig?: {
    NodeCertExpiry?: number;
    ExternalCAs?: { URL?: string; Options?: unknown; CACert?: string }[] | null;
    ForceRotate?: number;
  } | null;
  EncryptionConfig?: { AutoLockManagers?: boolean } | null;
}

/** The expected JSON types of the parts of the settings that `fromApiJson` does not check. */
const SWARM_SPEC_SHAPE: JsonShape = {
  fields: {
    Orchestration: ANY_OBJECT,
    Dispatcher: ANY_OBJECT,
    CAConfig: { fields: { ExternalCAs: { list: { fields: { CACert: 'string' } } } } },
  },
};
const SIGNING_CA_SHAPE: JsonShape = {
  fields: { CAConfig: { fields: { SigningCACert: 'string', SigningCAKey: 'string' } } },
};

/** Parses the root CA (PEM) that a client sends with the cluster's settings. Throws REQUEST_UNFIT. */
export function parseSigningCa(json: unknown): { certificate: string; key: string } {
  const { CAConfig } = parseWithShape<{ CAConfig?: { SigningCACert?: string; SigningCAKey?: string } }>(
    SIGNING_CA_SHAPE,
    json,
  );
  return { certificate: CAConfig?.SigningCACert ?? '', key: CAConfig?.SigningCAKey ?? '' };
}

/**
 * Parses the cluster's settings from a client's request. `root`: the root certificate (PEM) for external CAs that
 * specify none.
 */
export function parseSwarmSpec(json: unknown, root: Buffer = Buffer.alloc(0)): ClusterSpecInput {
  const { Labels, Orchestration, Raft, Dispatcher, CAConfig, EncryptionConfig } = parseWithShape<SwarmSpec>(
    SWARM_SPEC_SHAPE,
    json,
  );
  return fromApiJson<ClusterSpecInput>('ClusterSpec', {
    Labels,
    TaskHistoryRetentionLimit: Orchestration?.TaskHistoryRetentionLimit,
    HeartbeatPeriod: Dispatcher?.HeartbeatPeriod,
    NodeCertExpiry: CAConfig?.NodeCertExpiry,
    // Docker's clients omit an empty list.
    ExternalCas:
      CAConfig &&
      (CAConfig.ExternalCAs ?? []).map(({ URL: url, Options, CACert: pem }) => ({
        Url: url,
        Options,
        CaCert: (pem ? Buffer.from(pem) : root).toString('base64'),
      })),
    EncryptionConfig,
    Raft,
    ForceRotate: CAConfig?.ForceRotate,
  });
}
