/**
 * Builds the description that a node sends to the managers, from its engine's info and the node's own state. A
 * "shortcoming" is a host requirement that is not met. A "fault" is a problem that only the node can detect, and that
 * the managers raise an alert for.
 */
import type { HostSubnet } from '../proto/gen/swarm/v1/HostSubnet.js';
import type { NodeFault } from '../proto/gen/swarm/v1/NodeFault.js';
import type { OwnListener } from '../proto/gen/swarm/v1/OwnListener.js';
import type { PathStatus } from '../proto/gen/swarm/v1/PathStatus.js';
import type { ProxyStatus } from '../proto/gen/swarm/v1/ProxyStatus.js';
import type { TlsInfoInput } from '../proto/gen/swarm/v1/TlsInfo.js';
import { truncateToBytes } from '../lib/truncate.js';
import { limits } from '../lib/limits.js';
import { BUILD, FEATURE_LEVEL } from '../lib/version.js';
import { makeNodeDescription } from '../proto/objects.js';
import type { NodeDescription, WriteRecord } from '../proto/types.js';
import type { EngineInfo } from './engine/engine.js';
import type { EncryptionStatus } from '../proto/gen/swarm/v1/EncryptionStatus.js';

/** Maximum length of a shortcoming, and of each text of a fault. Managers refuse longer ones. */
const TEXT_BYTES_MAX = 1024;

/** What a node reports about itself, in addition to its engine's info. */
export interface LocalNodeInfo {
  /** The privileges beyond a plain container that the node's administrator allows tasks (`swarmd --allow`). */
  allowed: readonly string[];
  /** The IP address at which other nodes reach this node with overlay traffic. */
  dataPathAddr: string;
  hostSubnets?: readonly HostSubnet[];
  /** The host requirements that are not met, one line for each. */
  shortcomings: readonly string[];
  faults?: readonly NodeFault[];
  /** A message for administrators, or "". */
  notice: string;
  /** This node's public WireGuard key. */
  wireguardKey: string;
  encryption?: EncryptionStatus | undefined;
  /**
   * Error messages that say why tasks cannot start on this node: `networks` for tasks in overlay networks, `encryption`
   * for tasks in encrypted networks. "" means no error.
   */
  problems: { networks: string; encryption: string };
  tlsInfo?: TlsInfoInput | undefined;
  /** The address at which this node serves the Docker API, or "". */
  apiAt: string;
  /** The address at which this node serves the web UI, or "". */
  pageAt: string;
  /** Changes when the host reboots. */
  bootId?: string | undefined;
  /** The ports on which swarmd itself listens. */
  listeners?: readonly OwnListener[] | undefined;
  /** The status of this node's reverse proxy for HTTP. */
  proxy?: ProxyStatus | undefined;
  dataPathMtu?: number;
  /** Which other nodes this node can reach over the overlay networks, according to its probes. */
  paths?: PathStatus | undefined;
  /**
   * Which services have run on this node with which writable volumes and host folders, and so may have left data here.
   */
  writeRecords?: readonly WriteRecord[];
  /** When this node has last removed backups by itself. */
  backupsEvictedAt?: string | undefined;
}

/**
 * Returns the node's description. `feature_level` is a number that tells the managers which options this
 * version supports.
 */
export function describeNode(info: EngineInfo, local: LocalNodeInfo): NodeDescription {
  const { networks, encryption } = local.problems;
  // Network encryption is optional, so an encryption error is reported as a shortcoming only if this node has a
  // WireGuard key.
  const encryptionShortcomings = local.wireguardKey !== '' && encryption !== '' ? [`wireguard: ${encryption}`] : [];
  return makeNodeDescription({
    hostname: info.hostname,
    platform: { architecture: info.architecture, os: info.os },
    emulation: info.emulated ? { architectures: [...info.emulated] } : null,
    resources: {
      nano_cpus: info.cpus * 1e9,
      memory_bytes: info.memoryBytes,
      generic_resources: info.genericResources.map((resource) =>
        'name' in resource
          ? { named_resource_spec: { kind: resource.kind, value: resource.name } }
          : { discrete_resource_spec: { kind: resource.kind, value: resource.count } },
      ),
    },
    engine: { engine_version: info.version, labels: info.labels, plugins: info.plugins },
    allowed: [...local.allowed],
    data_path_addr: local.dataPathAddr,
    host_subnets: [...(local.hostSubnets ?? [])],
    shortcomings: [...local.shortcomings, ...encryptionShortcomings].map((text) =>
      truncateToBytes(text, TEXT_BYTES_MAX),
    ),
    faults: (local.faults ?? []).slice(0, limits.node_faults_max).map(truncateFault),
    tls_info: local.tlsInfo ?? null,
    notice: truncateToBytes(local.notice, limits.status_text_bytes_max),
    wireguard_key: local.wireguardKey,
    swarm_version: BUILD,
    feature_level: FEATURE_LEVEL,
    network_problem: truncateToBytes(networks, limits.status_text_bytes_max),
    encryption_problem: truncateToBytes(encryption, limits.status_text_bytes_max),
    encryption: local.encryption
      ? { ...local.encryption, problem: truncateToBytes(local.encryption.problem, limits.status_text_bytes_max) }
      : null,
    docker_api: local.apiAt,
    page: local.pageAt,
    boot_id: local.bootId ?? '',
    listeners: [...(local.listeners ?? [])],
    proxy: local.proxy ?? null,
    data_path_mtu: local.dataPathMtu ?? 0,
    paths: local.paths ?? null,
    write_records: [...(local.writeRecords ?? [])],
    backups_evicted_at: local.backupsEvictedAt ?? '',
  });
}

function truncateFault({ code, text, detail, advice }: NodeFault): NodeFault {
  const truncate = (value: string): string => truncateToBytes(value, TEXT_BYTES_MAX);
  return { code, text: truncate(text), detail: truncate(detail), advice: truncate(advice) };
}
