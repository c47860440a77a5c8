import { defaultsOf } from '../../../model/defaults.js';
import type { LocalStatus } from '../../../proto/gen/swarm/v1/LocalStatus.js';
import { SwarmError } from '../../../lib/errors.js';
import { parseAddr } from '../../../proto/rpc/address.js';
import { toTemplateValue } from '../../../proto/api-json.js';
import type { OnLoss } from '../../../proto/types.js';
import { unary } from '../../call.js';
import { parseTemplate } from '../../render/template.js';
import { poolsOf } from '../../../model/network/pools.js';
import type { App } from '../../app.js';
import { asAsked, asLines } from '../../render/visible.js';
import { formatSpan } from '../../../lib/format.js';
import { formatSize } from '../../../lib/units.js';
import { KEPT_LOGS_LEVEL } from '../../../model/features/table.js';
import { retentionOf } from '../../../model/logs/retention.js';
import type { LogRetention } from '../../../proto/gen/swarm/v1/LogRetention.js';
import type { AddCommand } from '../shared.js';
import { warnOfUnchosen } from '../volume/notes.js';
import { modeOf, type EncryptionMode } from '../../../model/network/encryption.js';

/** Default of a cluster that stores no value (proto/cluster.proto). */
const DEFAULT_DATA_PATH_PORT = 4789;

export const addCommand: AddCommand = (command, app) => {
  command.option('-f, --format <string>', "Format output: 'json' or a Go template such as '{{.NodeID}}'").action(
    app.action<{ format?: string }>(async (_, { format }) => {
      const status = await unary(app.local, 'GetStatus', {});
      const facts = await factsOf(app, status);
      app.io.out(asAsked(renderStatus(status, facts, format ?? ''), format));
      if (format === undefined && facts?.on_loss === 'inherit') await warnOfUnchosen(app);
    }),
  );
};

export const infoText = async (app: App, status: LocalStatus): Promise<string> =>
  renderStatus(status, await factsOf(app, status), '');

interface ClusterFacts {
  default_addr_pool: string[];
  subnet_size: number;
  data_path_port: number;
  feature_level: number;
  on_loss: OnLoss;
  keep_logs: string;
  encryption: EncryptionMode;
  defaults: string;
}

/**
 * Returns the settings that only managers know. Returns undefined if there is no quorum, which the output line "Quorum"
 * reports.
 */
async function factsOf(app: App, { manager }: LocalStatus): Promise<ClusterFacts | undefined> {
  if (!manager?.quorum) return undefined;
  try {
    const cluster = await app.cluster.getCluster({});
    const { pools, prefix } = poolsOf(cluster);
    const { data_path_port, feature_level } = cluster;
    return {
      default_addr_pool: pools,
      subnet_size: prefix,
      data_path_port: data_path_port || DEFAULT_DATA_PATH_PORT,
      feature_level,
      encryption: modeOf(cluster.spec.network_encryption),
      defaults: defaultsOf(cluster),
      on_loss: cluster.spec.on_loss ?? 'inherit',
      keep_logs: keptText(cluster.spec.log_retention, feature_level),
    };
  } catch (error) {
    // The quorum was lost between the two requests. The node's own status is still shown.
    if (error instanceof SwarmError && error.retryable) return undefined;
    throw error;
  }
}

function keptText(setting: LogRetention | null | undefined, level: number): string {
  if (setting?.off || level < KEPT_LOGS_LEVEL) return 'off';
  const { age, bytes } = retentionOf(setting);
  return `${formatSpan(age)}, up to ${formatSize(bytes)} on each node`;
}

function renderStatus(status: LocalStatus, facts: ClusterFacts | undefined, format: string): string {
  const own = isMember(status) ? status : { ...status, role: '' };
  const value = { ...toTemplateValue(own), Swarm: toTemplateValue(inDockersWords(status, facts)) };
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
      ...managerLines(status),
      ...factLines(facts),
      ` Node Address: ${status.advertise_addr}`,
      ' Manager Addresses:',
      ...status.managers.map((addr) => `  ${addr}`),
    );
  }
  return asLines([...lines, `Server Version: ${status.version}`]);
}

/** Whether this host is in a swarm, and knows its role there. */
const isMember = ({ state }: LocalStatus): boolean => !['inactive', 'locked', 'error'].includes(state);

/** Returns the fields that `docker info` has below "Swarm", for scripts that use `{{.Swarm.LocalNodeState}}`. */
function inDockersWords(status: LocalStatus, facts: ClusterFacts | undefined): object {
  const { state, error, node_id, cluster_id, advertise_addr, managers, manager } = status;
  return {
    node_id,
    node_addr: advertise_addr && parseAddr(advertise_addr).host,
    local_node_state: state,
    control_available: manager !== null,
    error,
    remote_managers: managers.map((addr) => ({ addr })),
    managers: manager?.managers ?? 0,
    cluster: cluster_id ? { id: cluster_id, ...facts } : null,
  };
}

function factLines(facts: ClusterFacts | undefined): string[] {
  if (!facts) return [];
  return [
    ` Feature Level: ${facts.feature_level}`,
    ` On Loss: ${facts.on_loss === 'inherit' ? 'empty (not chosen: see --on-loss of "swarm update")' : facts.on_loss}`,
    ` Keep Logs: ${facts.keep_logs}`,
    ` Encryption: ${facts.encryption}`,
    ` Defaults: ${facts.defaults}`,
    ` Default Address Pool: ${facts.default_addr_pool.join('  ')}`,
    ` SubnetSize: ${facts.subnet_size}`,
    ` Data Path Port: ${facts.data_path_port}`,
  ];
}

function managerLines({ role, manager }: LocalStatus): string[] {
  if (!manager) return role === 'manager' ? [' Manager: not running'] : [];
  return [
    ` Managers: ${manager.managers}`,
    ` Is Leader: ${manager.leader}`,
    ` Quorum: ${manager.quorum ? 'yes' : 'no: too few managers answer each other to agree on a leader'}`,
    ...(manager.voter ? [] : [' Manager: joining, without a vote yet']),
  ];
}
