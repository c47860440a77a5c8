/**
 * The gRPC service NodeCa, which issues certificates to nodes that join the cluster or renew. Any manager serves it. It
 * creates node objects and writes their `certificate`. It never sends out the root CA's key, and never changes a node's
 * role: it issues certificates for the role that is recorded in the cluster store (objects/role.ts).
 */
import { X509Certificate } from 'node:crypto';
import { parseTime, formatRfc3339, type Clock, type Millis } from '../../../lib/clock.js';
import { SwarmError, swarmError } from '../../../lib/errors.js';
import { generateId } from '../../../lib/id.js';
import { limits } from '../../../lib/limits.js';
import type { Log } from '../../../lib/log.js';
import type { Random } from '../../../lib/random.js';
import { SingleFlight } from '../../../lib/single-flight.js';
import { getClusterEncryptionMode } from '../../../model/network/encryption.js';
import { getNodeName } from '../../../model/node/name.js';
import type { IssueNodeCertificateRequest } from '../../../proto/gen/swarm/v1/IssueNodeCertificateRequest.js';
import type { IssueNodeCertificateResponse as IssuedCertificate } from '../../../proto/gen/swarm/v1/IssueNodeCertificateResponse.js';
import type { NodeCaHandlers } from '../../../proto/gen/swarm/v1/NodeCa.js';
import type { NodeCertificateInput } from '../../../proto/gen/swarm/v1/NodeCertificate.js';
import { parseJoinToken } from '../../../proto/join-token.js';
import { makeNode } from '../../../proto/objects.js';
import type { Caller } from '../../../proto/rpc/caller.js';
import { readNodeCertificate } from '../../../proto/rpc/certificate.js';
import { unary, type RpcCallContext } from '../../../proto/rpc/handlers.js';
import type { LiveIdentity } from '../../../proto/rpc/identity.js';
import type { Node, NodeRole } from '../../../proto/types.js';
import { checkMayBecomeManager } from '../../rules/objects/levels.js';
import { requireCluster } from '../../rules/objects/resolve.js';
import { checkManagersMax, getEffectiveRole } from '../../rules/objects/role.js';
import type { Store, StoreView } from '../../store/types.js';
import { getTrustedRootsPem, getActiveSigner } from './cluster.js';
import { checkCsrSize } from './issue.js';
import type { NodeClockTracker } from './node-clocks.js';
import { signNodeCertificate } from './sign.js';
import { findTokenRole } from './tokens.js';

interface Dependencies {
  store: Store;
  clock: Clock;
  random: Random;
  log: Log;
  /** This manager's identity, which it presents to external CAs. */
  identity?: LiveIdentity;
  /**
   * A raft read barrier: resolves once this manager's copy of the cluster store has everything that was committed
   * before the call.
   */
  barrier: () => Promise<void>;
}

/**
 * `IssueNodeCertificate` is a join if the request has a join token. With an empty token, it renews the certificate that
 * the caller has presented. `CompareClocks` returns this manager's wall-clock time, and records the time that the node
 * reports in `clocks`.
 */
export function createNodeCaHandlers(dependencies: Dependencies, clocks?: NodeClockTracker): NodeCaHandlers {
  const { store, clock, barrier } = dependencies;
  const coalescedBarrier = new SingleFlight(barrier);
  return {
    GetRootCaCertificate: unary(async () => {
      if (!store.view.cluster()) await barrier(); // this manager has just joined
      const { root_ca, succeeded_at } = requireCluster(store.view);
      return { certificate: root_ca.certificate, succeeded_at };
    }),
    CompareClocks: unary(({ time }, { caller }) => {
      const nodeId = caller.kind === 'node' ? caller.nodeId : findNotYetValidCertificate(caller, store.view)?.nodeId;
      if (nodeId !== undefined && store.view.nodes.get(nodeId)) clocks?.record(nodeId, time);
      return { time: clock.now() };
    }),
    IssueNodeCertificate: unary(async (request, call) => {
      if (request.token === '') {
        const notYetValid = findNotYetValidCertificate(call.caller, store.view);
        const nodeId = notYetValid?.nodeId ?? requireCallerNodeId(call.caller);
        await barrier();
        return notYetValid
          ? reissueNotYetValidCertificate(dependencies, notYetValid, request)
          : renewCertificate(dependencies, nodeId, request);
      }
      prevalidateJoinRequest(request, store.view);
      // All waiting callers share a barrier, so requests with wrong tokens cost the other managers almost nothing.
      await coalescedBarrier.request();
      return join(dependencies, request, call);
    }),
  };
}

/**
 * Runs the checks that need no barrier: rejects a CSR that is too long, and a token that never belonged to this
 * cluster. Throws TOKEN_FORMAT, TOKEN_INVALID, CSR_INVALID.
 */
function prevalidateJoinRequest({ token, csr }: IssueNodeCertificateRequest, view: StoreView): void {
  const { digest } = parseJoinToken(token);
  checkCsrSize(csr);
  const cluster = view.cluster();
  if (cluster && cluster.root_ca.digest !== digest) throw swarmError('TOKEN_INVALID', {});
}

/**
 * Creates a new node with the role of its join token. Throws TOKEN_FORMAT, TOKEN_INVALID, LIMIT_REACHED,
 * MANAGER_TOO_OLD, CSR_INVALID, ENCRYPTION_UNAVAILABLE.
 */
async function join(
  dependencies: Dependencies,
  request: IssueNodeCertificateRequest,
  { signal, featureLevel }: RpcCallContext,
): Promise<IssuedCertificate> {
  const { store, random } = dependencies;
  const role = requireTokenRole(request.token, store.view);
  const nodeId = generateId(random);
  const { certificate, answer } = await signForNode(dependencies, request, nodeId, role);
  signal.throwIfAborted(); // a caller that gave up will join again as a new node
  await store.update((view) => {
    requireTokenRole(request.token, view); // the token may have been rotated while the certificate was created
    if (role === 'manager') {
      checkMayBecomeManager(view, featureLevel);
      checkManagersMax(view);
    }
    checkFirstNodeEncrypts(view);
    if (view.nodes.size >= limits.nodes_max)
      throw swarmError('LIMIT_REACHED', { what: 'the number of nodes', limit: limits.nodes_max });
    const spec = { role, availability: request.availability };
    return [{ action: 'create', kind: 'node', object: makeNode({ id: nodeId, spec, certificate }) }];
  });
  return answer;
}

/** A single node may lack WireGuard. With a second one, it would get no more tasks in overlay networks. */
function checkFirstNodeEncrypts(view: StoreView): void {
  if (view.nodes.size !== 1 || getClusterEncryptionMode(view.cluster()) !== 'required') return;
  for (const node of view.nodes.values()) {
    const problem = node.description?.encryption?.problem;
    if (problem) throw swarmError('ENCRYPTION_UNAVAILABLE', { node: getNodeName(node), problem });
  }
}

/**
 * Renews a manager's own certificate. Without a quorum, it uses this manager's copy of the store, and stores nothing.
 * This fallback is needed when all managers' certificates have expired during a long power outage: the managers could
 * not communicate, and so would never have a quorum again. The fallback gives a manager no new rights, since it has the
 * root's key anyway. Throws NODE_REMOVED, CSR_INVALID.
 */
export async function renewOwnCertificate(
  dependencies: Dependencies,
  nodeId: string,
  csr: Buffer,
): Promise<IssuedCertificate> {
  const { store, barrier, log } = dependencies;
  try {
    await barrier();
    return await renewCertificate(dependencies, nodeId, { csr });
  } catch (error) {
    if (!(error instanceof SwarmError) || error.grpcStatus !== 'UNAVAILABLE') throw error;
    log.warn({ reason: error.message }, "renewed this manager's own certificate without storing it in the cluster");
    const role = getEffectiveRole(requireNode(store.view, nodeId));
    return (await signForNode(dependencies, { csr }, nodeId, role)).answer;
  }
}

/** Renews the certificate of a node, with its current role. Throws NODE_REMOVED, CSR_INVALID. */
async function renewCertificate(
  dependencies: Dependencies,
  nodeId: string,
  request: SigningRequest,
): Promise<IssuedCertificate> {
  const { store } = dependencies;
  const { certificate, answer } = await signForNode(
    dependencies,
    request,
    nodeId,
    getEffectiveRole(requireNode(store.view, nodeId)),
  );
  await store.update((view) => [
    { action: 'update', kind: 'node', object: makeNode({ ...requireNode(view, nodeId), certificate }) },
  ]);
  return answer;
}

interface NotYetValidCertificate {
  nodeId: string;
  notAfter: Millis;
}

/**
 * Returns the caller's certificate if its only fault is that it is not valid yet. Such a caller counts as anonymous,
 * and `caller.early` describes its certificate. If this manager's clock is behind, a certificate that has really
 * expired can look not yet valid too. So the certificate is rejected if the cluster, a node or a service was updated
 * after its expiry, which proves that this time has passed.
 */
function findNotYetValidCertificate(caller: Caller, view: StoreView): NotYetValidCertificate | undefined {
  const notYetValid = caller.kind === 'anonymous' ? caller.early : undefined;
  if (!notYetValid) return undefined;
  const stored = [requireCluster(view), ...view.nodes.values(), ...view.services.values()];
  return stored.some(({ updated_at }) => parseTime(updated_at) > notYetValid.notAfter) ? undefined : notYetValid;
}

/**
 * Replaces a certificate that is not valid yet. Either the issuer's clock was ahead, or this manager's clock is behind
 * now. So the new certificate keeps the old one's expiry, and is not stored: the detection of demoted managers
 * (demoted.ts) assumes that a later stored certificate has a later start date. Throws NODE_REMOVED.
 */
async function reissueNotYetValidCertificate(
  dependencies: Dependencies,
  { nodeId, notAfter }: NotYetValidCertificate,
  request: SigningRequest,
): Promise<IssuedCertificate> {
  const role = getEffectiveRole(requireNode(dependencies.store.view, nodeId));
  return (await signForNode(dependencies, request, nodeId, role, notAfter)).answer;
}

/**
 * Returns the caller's node id. Otherwise throws the reason why the caller's certificate was refused, or TOKEN_INVALID.
 */
function requireCallerNodeId(caller: Caller): string {
  if (caller.kind === 'node') return caller.nodeId;
  throw (caller.kind === 'anonymous' ? caller.refused : undefined) ?? swarmError('TOKEN_INVALID', {});
}

type SigningRequest = Pick<IssueNodeCertificateRequest, 'csr'>;

/** Signs a certificate. Returns the record to store in the node object, and the response for the node. */
async function signForNode(
  { store, clock, random, identity }: Dependencies,
  { csr }: SigningRequest,
  nodeId: string,
  role: NodeRole,
  notAfterOverride?: Millis,
): Promise<{ certificate: NodeCertificateInput; answer: IssuedCertificate }> {
  const cluster = requireCluster(store.view);
  const subject = { nodeId, clusterId: cluster.id, role };
  const signer = getActiveSigner(cluster);
  const roots = getTrustedRootsPem(cluster);
  const options = { now: clock.now(), notAfter: notAfterOverride, random, identity: identity?.current };
  const pem = await signNodeCertificate(cluster, signer, csr, subject, options);
  const { notAfter } = readNodeCertificate(new X509Certificate(pem));
  const answer = {
    ...{ node_id: nodeId, role, cluster_id: cluster.id },
    certificate: Buffer.from(pem + signer.chainPem),
    root_certificate: Buffer.from(roots),
  };
  return { certificate: { role, certificate: Buffer.from(pem), not_after: formatRfc3339(notAfter) }, answer };
}

function requireTokenRole(token: string, view: StoreView): NodeRole {
  const role = findTokenRole(token, requireCluster(view));
  if (!role) throw swarmError('TOKEN_INVALID', {});
  return role;
}

function requireNode(view: StoreView, id: string): Node {
  const node = view.nodes.get(id);
  if (!node) throw swarmError('NODE_REMOVED', { id });
  return node;
}
