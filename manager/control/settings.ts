import type { Clock } from '../../lib/clock.js';
import { swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import type { Random } from '../../lib/random.js';
import { SEAL_KEY_BYTES } from '../../lib/seal.js';
import { validateAlertDelay } from '../../model/health/times.js';
import { validateLogRetention } from '../../model/logs/retention.js';
import { getClusterEncryptionMode } from '../../model/network/encryption.js';
import { validateDownAfter } from '../../model/node/down-after.js';
import { hasRecoveryKey } from '../../model/node/worker-copies.js';
import { CLUSTER_ON_LOSS_CHOICES } from '../../model/volume/policy.js';
import type { IssueRecoveryKeyRequest } from '../../proto/gen/swarm/v1/IssueRecoveryKeyRequest.js';
import type { IssueRecoveryKeyResponse } from '../../proto/gen/swarm/v1/IssueRecoveryKeyResponse.js';
import type { NewRoot } from '../../proto/gen/swarm/v1/NewRoot.js';
import type { RootRotation } from '../../proto/gen/swarm/v1/RootRotation.js';
import type { UpdateClusterRequest } from '../../proto/gen/swarm/v1/UpdateClusterRequest.js';
import { makeCluster } from '../../proto/objects.js';
import type { LiveIdentity } from '../../proto/rpc/identity.js';
import type { Cluster, ClusterSpec } from '../../proto/types.js';
import { formatRecoveryKey, formatUnlockKey } from '../../proto/unlock-key.js';
import { getCurrentRootSigner, getActiveSigner } from '../access/ca/cluster.js';
import { beginRotation } from '../access/ca/rotation.js';
import { rotateJoinToken } from '../access/ca/tokens.js';
import { computeNextUnlockKey } from '../access/ca/unlock-key.js';
import { requireCluster } from '../rules/objects/resolve.js';
import { assertVersion } from '../rules/objects/versions.js';
import { checkPoolsUsable, validateAddressing } from '../rules/validate/addressing.js';
import { checkLabels } from '../rules/validate/labels.js';
import { checkWireguardPort } from '../rules/validate/network-spec.js';
import { checkKnownEnum } from '../rules/validate/errors.js';
import { checkRouteSettings, mergeRouteSettings } from '../rules/validate/route-settings.js';
import type { Store } from '../store/types.js';
import { checkExecForStandby } from '../rules/validate/standby.js';

const CERT_EXPIRY_MIN_NANOS = 3600e9; // one hour, as in Docker
const HEARTBEAT_MIN_NANOS = 100e6;

/**
 * Serves the users' requests to read and update the cluster object, which has the swarm's settings. Never returns the
 * private keys of CAs or ACME accounts (such as `eab_key`, for External Account Binding), and returns the unlock key
 * and the recovery key only on request.
 */
export class SettingsApi {
  readonly #store: Store;
  readonly #random: Random;
  readonly #clock: Clock;

  readonly #identity: LiveIdentity;

  constructor(options: { store: Store; random: Random; clock: Clock; identity: LiveIdentity }) {
    this.#identity = options.identity;
    this.#clock = options.clock;
    this.#store = options.store;
    this.#random = options.random;
  }

  get(): Cluster {
    const cluster = requireCluster(this.#store.view);
    const empty = Buffer.alloc(0);
    const { rotation } = cluster.root_ca;
    const root_ca = { ...cluster.root_ca, key: empty, rotation: rotation && { ...rotation, key: empty } };
    const api_ca = cluster.api_ca && { ...cluster.api_ca, key: empty };
    const acme = cluster.spec.acme && { ...cluster.spec.acme, eab_key: '' };
    const keys = { unlock_key: empty, backup_key: empty, recovery_key: empty };
    return { ...cluster, spec: { ...cluster.spec, acme }, root_ca, ...keys, api_ca };
  }

  /** The key is "" while autolock is off. */
  getUnlockKey(): { unlock_key: string } {
    const { unlock_key: key } = requireCluster(this.#store.view);
    return { unlock_key: key.length > 0 ? formatUnlockKey(key) : '' };
  }

  async issueRecoveryKey({ rotate }: IssueRecoveryKeyRequest): Promise<IssueRecoveryKeyResponse> {
    const recovery_key = Buffer.from(this.#random.bytes(SEAL_KEY_BYTES));
    await this.#store.update((view) => {
      const cluster = requireCluster(view);
      if (hasRecoveryKey(cluster) && !rotate) return [];
      return [{ action: 'update', kind: 'cluster', object: { ...cluster, recovery_key } }];
    });
    const cluster = requireCluster(this.#store.view);
    return { recovery_key: formatRecoveryKey(cluster.recovery_key), cluster_id: cluster.id };
  }

  /**
   * Applies the requested settings, and the requested rotations of join tokens, the unlock key and the root CA. Turning
   * off `swarm exec` (`exec_off`) needs a check, since the standby servers of PostgreSQL databases are managed by
   * running commands in containers.
   */
  async update(request: UpdateClusterRequest): Promise<Cluster> {
    if (request.spec) validateClusterSpec(request.spec);
    const rotation = request.rotate_root && (await this.#beginRootRotation(request, request.rotate_root));
    await this.#store.update((view) => {
      const cluster = requireCluster(view);
      assertVersion(cluster, request.version, 'cluster');
      const ca = { ...cluster.root_ca, ...(rotation && { rotation }) };
      if (request.rotate_worker_token) ca.worker_join_token = rotateJoinToken(ca.digest, this.#random);
      if (request.rotate_manager_token) ca.manager_join_token = rotateJoinToken(ca.digest, this.#random);
      const requested = request.spec ?? cluster.spec;
      // Docker's clients do not know the following settings, and send them unset ('inherit', 'unset', 0, "" or null).
      // An unset setting keeps its stored value. `on_loss` is the default for what happens to a volume whose node is
      // lost.
      const on_loss = requested.on_loss === 'inherit' ? cluster.spec.on_loss : requested.on_loss;
      const alert_delay = requested.alert_delay || cluster.spec.alert_delay;
      const down_after = requested.down_after ?? cluster.spec.down_after;
      const default_backups_off = requested.default_backups_off ?? cluster.spec.default_backups_off;
      const log_retention = requested.log_retention ?? cluster.spec.log_retention;
      const network_encryption = (requested.network_encryption === 'unset' ? cluster.spec : requested)
        .network_encryption;
      const spec = {
        ...requested,
        on_loss,
        alert_delay,
        ...(down_after !== undefined && { down_after }),
        ...(default_backups_off !== undefined && { default_backups_off }),
        log_retention,
        network_encryption,
        ...mergeRouteSettings(requested, cluster.spec),
      };
      if (getClusterEncryptionMode(cluster) === 'off' && getClusterEncryptionMode({ spec }) !== 'off')
        checkWireguardPort(view);
      if (spec.exec_off && !cluster.spec.exec_off) checkExecForStandby(view);
      const rotate = request.rotate_unlock_key;
      const unlock_key = computeNextUnlockKey(cluster.unlock_key, { spec, rotate, random: this.#random });
      // Anyone who had the old root CA's key may also have the key of the Docker API's CA, so that CA is discarded too.
      const api_ca = rotation ? null : cluster.api_ca;
      const updatedCluster = makeCluster({
        ...cluster,
        ...request.address_pools,
        spec,
        root_ca: ca,
        unlock_key,
        api_ca,
      });
      if (request.address_pools) {
        validateAddressing(updatedCluster);
        checkPoolsUsable(updatedCluster, view.nodes.values());
      }
      if (canSign(cluster) && !canSign(updatedCluster))
        throw swarmError('ROOT_INVALID', { detail: 'its key is missing, and no external CA signs with it' });
      return [{ action: 'update', kind: 'cluster', object: updatedCluster }];
    });
    return this.get();
  }

  /**
   * Begins a rotation of the root CA, if the cluster object is still at the request's `version`. The current root signs
   * the new one.
   */
  async #beginRootRotation({ version, spec }: UpdateClusterRequest, newRoot: NewRoot): Promise<RootRotation> {
    const { view } = this.#store;
    const cluster = requireCluster(view);
    assertVersion(cluster, version, 'cluster');
    const options = { now: this.#clock.now(), random: this.#random, identity: this.#identity.current };
    return beginRotation({ ...cluster, spec: spec ?? cluster.spec }, newRoot, options);
  }
}

/** Throws if a setting is invalid. Zero means Docker's default. */
export function validateClusterSpec(spec: ClusterSpec): void {
  checkLabels(spec.labels);
  checkExternalCas(spec.external_cas);
  checkRouteSettings(spec);
  validateLogRetention(spec.log_retention);
  checkKnownEnum('encryption', spec.network_encryption);
  checkKnownEnum('on-loss', spec.on_loss);
  if (spec.on_loss === 'restore')
    throw swarmError('INVALID_FIELD', { field: 'on-loss', value: spec.on_loss, expected: CLUSTER_ON_LOSS_CHOICES });
  if (spec.node_cert_expiry !== 0 && spec.node_cert_expiry < CERT_EXPIRY_MIN_NANOS) {
    throw swarmError('INVALID_FIELD', {
      field: 'cert-expiry',
      value: `${spec.node_cert_expiry / 1e9}s`,
      expected: 'at least one hour (1h)',
    });
  }
  if (spec.heartbeat_period !== 0 && spec.heartbeat_period < HEARTBEAT_MIN_NANOS) {
    throw swarmError('INVALID_FIELD', {
      field: 'dispatcher-heartbeat',
      value: `${spec.heartbeat_period / 1e6}ms`,
      expected: 'at least 100ms',
    });
  }
  validateDownAfter(spec.down_after);
  if (spec.alert_delay !== 0) validateAlertDelay(spec.alert_delay);
  if ((spec.task_history_retention_limit ?? 0) < 0) {
    throw swarmError('INVALID_FIELD', {
      field: 'task-history-limit',
      value: spec.task_history_retention_limit ?? 0,
      expected: 'zero or more',
    });
  }
}

/**
 * Whether both the current root CA and the next one can sign certificates, with a stored key or through an external CA.
 */
function canSign(cluster: Cluster): boolean {
  return [getCurrentRootSigner(cluster), getActiveSigner(cluster)].every(
    ({ keyPem, urls }) => keyPem !== '' || urls.length > 0,
  );
}

function checkExternalCas(externalCas: ClusterSpec['external_cas']): void {
  if (externalCas.length > limits.external_cas_max)
    throw swarmError('LIMIT_REACHED', { what: 'the number of external CAs', limit: limits.external_cas_max });
  for (const { url, ca_cert } of externalCas) {
    if (!URL.canParse(url) || new URL(url).protocol !== 'https:')
      throw swarmError('INVALID_FIELD', { field: 'external-ca', value: url, expected: 'url=https://HOST[:PORT]/PATH' });
    if (ca_cert.length === 0)
      throw swarmError('MISSING_FIELD', { field: 'ca_cert', expected: 'the root by which the external CA signs' });
    if (ca_cert.length > limits.root_bytes_max)
      throw swarmError('LIMIT_REACHED', { what: 'the certificate of an external CA', limit: limits.root_bytes_max });
  }
}
