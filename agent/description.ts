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
import { cut } from '../lib/cut.js';
import { limits } from '../lib/limits.js';
import { BUILD, FEATURE_LEVEL } from '../lib/version.js';
import { makeNodeDescription } from '../proto/objects.js';
import type { NodeDescription, WriteRecord } from '../proto/types.js';
import type { EngineInfo } from './engine/engine.js';
import type { EncryptionStatus } from '../proto/gen/swarm/v1/EncryptionStatus.js';

/** Maximum length of a shortcoming, and of each text of a fault. Managers refuse longer ones. */
const SHORTCOMING_BYTES = 1024;

/** What a node reports about itself, in addition to its engine's info. */
export interface OwnFacts {
  /** What the node's administrator allows tasks to do (model/service/opt-ins.ts). */
  allowed: readonly string[];
  dataPathAddr: string;
  hostSubnets?: readonly HostSubnet[];
  /** The host requirements that are not met, one line for each. */
  shortcomings: readonly string[];
  faults?: readonly NodeFault[];
  /** A message for administrators, or "". */
  notice: string;
  /** This node's public WireGuard key. See NodeDescription. */
  wireguardKey: string;
  encryption?: EncryptionStatus | undefined;
  /** Why tasks in overlay networks, or in encrypted networks, cannot start on this node. "" if they can. */
  problems: { networks: string; encryption: string };
  tlsInfo?: TlsInfoInput | undefined;
  /** Where this node serves the Docker API. See NodeDescription.docker_api. */
  apiAt: string;
  /** Where this node serves the web UI. See NodeDescription.page. */
  pageAt: string;
  /** Changes when the host reboots. See NodeDescription.boot_id. */
  bootId?: string | undefined;
  listeners?: readonly OwnListener[] | undefined;
  proxy?: ProxyStatus | undefined;
  dataPathMtu?: number;
  paths?: PathStatus | undefined;
  writeRecords?: readonly WriteRecord[];
}

export function describeNode(info: EngineInfo, own: OwnFacts): NodeDescription {
  const { networks, encryption } = own.problems;
  // Encryption is optional, so its problem counts as a shortcoming only on a host that has had a WireGuard key.
  const lost = own.wireguardKey !== '' && encryption !== '' ? [`wireguard: ${encryption}`] : [];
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
    allowed: [...own.allowed],
    data_path_addr: own.dataPathAddr,
    host_subnets: [...(own.hostSubnets ?? [])],
    shortcomings: [...own.shortcomings, ...lost].map((each) => cut(each, SHORTCOMING_BYTES)),
    faults: (own.faults ?? []).slice(0, limits.node_faults_max).map(shortened),
    tls_info: own.tlsInfo ?? null,
    notice: cut(own.notice, limits.status_text_bytes_max),
    tunnels: true,
    wireguard_key: own.wireguardKey,
    swarm_version: BUILD,
    feature_level: FEATURE_LEVEL,
    network_problem: cut(networks, limits.status_text_bytes_max),
    encryption_problem: cut(encryption, limits.status_text_bytes_max),
    encryption: own.encryption
      ? { ...own.encryption, problem: cut(own.encryption.problem, limits.status_text_bytes_max) }
      : null,
    docker_api: own.apiAt,
    page: own.pageAt,
    boot_id: own.bootId ?? '',
    listeners: [...(own.listeners ?? [])],
    proxy: own.proxy ?? null,
    data_path_mtu: own.dataPathMtu ?? 0,
    paths: own.paths ?? null,
    write_records: [...(own.writeRecords ?? [])],
  });
}

function shortened({ code, text, detail, advice }: NodeFault): NodeFault {
  const short = (words: string): string => cut(words, SHORTCOMING_BYTES);
  return { code, text: short(text), detail: short(detail), advice: short(advice) };
}
