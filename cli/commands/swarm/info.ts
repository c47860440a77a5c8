/** `swarm info`: prints the status of this node and, on a manager, the cluster's settings. */
import type { LocalStatus } from '../../../proto/gen/swarm/v1/LocalStatus.js';
import { SwarmError } from '../../../lib/errors.js';
import { parseAddr } from '../../../proto/rpc/address.js';
import { toTemplateValue } from '../../../proto/api-json.js';
import { callUnary } from '../../call.js';
import { parseTemplate } from '../../render/template.js';
import { getAddressPools } from '../../../model/network/pools.js';
import type { App } from '../../app.js';
import { toFormatOutput, joinLines } from '../../render/escape.js';
import { formatSpan } from '../../../lib/format.js';
import { formatDuration, formatSize } from '../../../lib/units.js';
import { resolveLogRetention } from '../../../model/logs/retention.js';
import type { LogRetention } from '../../../proto/gen/swarm/v1/LogRetention.js';
import type { AddCommand } from '../shared.js';
import { formatShortList } from '../../../lib/short-list.js';
import { getClusterEncryptionMode, type EncryptionMode } from '../../../model/network/encryption.js';
import { formatNodePair, listPlainPairs } from '../../../model/network/tunnels.js';

/** Default of a cluster that stores no value (proto/cluster.proto). */
const DEFAULT_DATA_PATH_PORT = 4789;

export const addCommand: AddCommand = (command, app) => {
  command.option('-f, --format <string>', "Format output: 'json' or a Go template such as '{{.NodeID}}'").action(
    app.action<{ format?: string }>(async (_, { format }) => {
      const status = await callUnary(app.local, 'GetStatus', {});
      const settings = await fetchClusterSettings(app, status);
      app.io.out(toFormatOutput(renderStatus(status, settings, format ?? ''), format));
    }),
  );
};

export const renderInfo = async (app: App, status: LocalStatus): Promise<string> =>
  renderStatus(status, await fetchClusterSettings(app, status), '');

interface ClusterSettings {
  default_addr_pool: string[];
  subnet_size: number;
  data_path_port: number;
  /** A version number that says which features all managers support. It rises when they are upgraded. */
  feature_level: number;
  /** What a task does if the node with its volume is lost: wait, or start elsewhere with an empty volume. */
  on_loss: 'wait' | 'empty';
  /** Omitted while they are on. */
  default_backups?: false;
  /** How long nodes may be unreachable, as text for display. Omitted if it is not set. */
  down_after?: string;
  /** How long the nodes store the logs of tasks, as text for display. */
  keep_logs: string;
  encryption: EncryptionMode;
  /** The pairs of nodes that use plain VXLAN although `encryption` is on, as text for display. */
  unencrypted?: string;
}

/**
 * Returns the settings that only managers know. Returns undefined if there is no quorum, which the output line "Quorum"
 * reports.
 */
async function fetchClusterSettings(app: App, { manager }: LocalStatus): Promise<ClusterSettings | undefined> {
  if (!manager?.quorum) return undefined;
  try {
    const cluster = await app.cluster.getCluster({});
    const { pools, prefix } = getAddressPools(cluster);
    const { data_path_port, feature_level } = cluster;
    const encryption = getClusterEncryptionMode(cluster);
    const plainPairs = encryption === 'on' ? listPlainPairs((await app.cluster.listNodes({})).nodes) : [];
    return {
      default_addr_pool: pools,
      subnet_size: prefix,
      data_path_port: data_path_port || DEFAULT_DATA_PATH_PORT,
      feature_level,
      encryption,
      ...(plainPairs.length > 0 && { unencrypted: formatShortList(plainPairs.map(formatNodePair).sort()) }),
      on_loss: cluster.spec.on_loss === 'empty' ? 'empty' : 'wait',
      ...(cluster.spec.down_after ? { down_after: formatDuration(cluster.spec.down_after) } : {}),
      ...(cluster.spec.default_backups_off === true && { default_backups: false as const }),
      keep_logs: formatLogRetention(cluster.spec.log_retention),
    };
  } catch (error) {
    // The quorum was lost between the two requests. The node's own status is still shown.
    if (error instanceof SwarmError && error.retryable) return undefined;
    throw error;
  }
}

function formatLogRetention(setting: LogRetention | null | undefined): string {
  if (setting?.off) return 'off';
  const { age, bytes } = resolveLogRetention(setting);
  return `${formatSpan(age)}, up to ${formatSize(bytes)} on each node`;
}

function renderStatus(status: LocalStatus, settings: ClusterSettings | undefined, format: string): string {
  const shownStatus = isMember(status) ? status : { ...status, role: '' };
  const value = { ...toTemplateValue(shownStatus), Swarm: toTemplateValue(toDockerSwarmInfo(status, settings)) };
  if (format === 'json') return `${JSON.stringify(value)}\n`;
  if (format !== '') return `${parseTemplate(format)(value)}\n`;
  const lines = [`Swarm: ${status.state}`];
  if (status.error) lines.push(` Error: ${status.error}`);
  if (status.state === 'locked')
    lines.push(' Run "swarm unlock" here. Until then, nothing on this host is started or stopped');
  if (isMember(status)) {
    lines.push(
      ` NodeID: ${status.node_id}`,
      ` Is Manager: ${status.role === 'manager'}`,
      ` ClusterID: ${status.cluster_id}`,
      ...formatManagerLines(status),
      ...formatSettingLines(settings),
      ` Node Address: ${status.advertise_addr}`,
      ' Manager Addresses:',
      ...status.managers.map((addr) => `  ${addr}`),
    );
  }
  return joinLines([...lines, `Server Version: ${status.version}`]);
}

/** Whether this host is in a swarm, and knows its role there. */
const isMember = ({ state }: LocalStatus): boolean => !['inactive', 'locked', 'error'].includes(state);

/** Returns the fields that `docker info` has below "Swarm", for scripts that use `{{.Swarm.LocalNodeState}}`. */
function toDockerSwarmInfo(status: LocalStatus, settings: ClusterSettings | undefined): object {
  const { state, error, node_id, cluster_id, advertise_addr, managers, manager } = status;
  return {
    node_id,
    node_addr: advertise_addr && parseAddr(advertise_addr).host,
    local_node_state: state,
    control_available: manager !== null,
    error,
    remote_managers: managers.map((addr) => ({ addr })),
    managers: manager?.managers ?? 0,
    cluster: cluster_id ? { id: cluster_id, ...settings } : null,
  };
}

function formatSettingLines(settings: ClusterSettings | undefined): string[] {
  if (!settings) return [];
  return [
    ` Feature Level: ${settings.feature_level}`,
    ` On Loss: ${settings.on_loss}`,
    ...(settings.down_after ? [` Down After: ${settings.down_after}`] : []),
    ...(settings.default_backups === false ? [' Default Backups: off'] : []),
    ` Keep Logs: ${settings.keep_logs}`,
    ` Encryption: ${settings.encryption}${settings.unencrypted ? `, but not between ${settings.unencrypted}` : ''}`,
    ` Default Address Pool: ${settings.default_addr_pool.join('  ')}`,
    ` SubnetSize: ${settings.subnet_size}`,
    ` Data Path Port: ${settings.data_path_port}`,
  ];
}

function formatManagerLines({ role, manager }: LocalStatus): string[] {
  if (!manager) return role === 'manager' ? [' Manager: not running'] : [];
  return [
    ` Managers: ${manager.managers}`,
    ` Is Leader: ${manager.leader}`,
    ` Quorum: ${manager.quorum ? 'yes' : 'no: too few managers answer each other to agree on a leader'}`,
    ...(manager.voter ? [] : [' Manager: joining, without a vote yet']),
  ];
}
