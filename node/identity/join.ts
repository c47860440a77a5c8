/**
 * Gets the first certificate of a joining host. At first the host trusts no manager. It accepts the manager's root CA
 * only if the digest matches the join token, and sends the token's secret only to a manager with a certificate from
 * that root.
 */
import type { Clock } from '../../lib/clock.js';
import { hasCode, swarmError } from '../../lib/errors.js';
import { parseJoinToken, computeRootDigest } from '../../proto/join-token.js';
import { NodeCa } from '../../proto/load.js';
import { connect, unary, type RpcTarget } from '../../proto/rpc/client.js';
import type { Identity } from '../../proto/rpc/identity.js';
import type { Availability } from '../../proto/types.js';
import { compareClocks } from './compare-clocks.js';
import { requestIdentity } from './request.js';

interface JoinOptions {
  /** host:port of any manager's cluster port */
  remoteAddr: string;
  token: string;
  availability: Availability;
  clock: Clock;
  signal?: AbortSignal;
}

/**
 * Returns this host's identity without saving it. If the manager is unreachable or a certificate is refused, checks
 * whether a wrong clock is the cause. Throws TOKEN_FORMAT, TOKEN_INVALID, CA_MISMATCH, CLOCK_WRONG, UNREACHABLE.
 */
export async function requestInitialIdentity(options: JoinOptions): Promise<Identity> {
  const { remoteAddr, token, availability, clock } = options;
  const { digest } = parseJoinToken(token);
  const callOptions = options.signal ? { signal: options.signal } : {};
  const rootPem = await withNodeCa({ addr: remoteAddr, trust: 'nobody' }, async (client) => {
    const { certificate } = await unary(client, 'GetRootCaCertificate', {}, callOptions);
    return certificate.toString('utf8');
  });
  const actualDigest = computeRootDigest(rootPem);
  if (actualDigest !== digest) throw swarmError('CA_MISMATCH', { expected: digest, got: actualDigest });
  return withNodeCa({ addr: remoteAddr, rootPem }, (client) => {
    return requestIdentity(
      (csr) => unary(client, 'IssueNodeCertificate', { token, csr, availability }, callOptions),
      { rootPem },
      clock,
    );
  }).catch(async (error: unknown) => {
    if (!hasCode(error, 'UNREACHABLE') && !hasCode(error, 'CERTIFICATE_REFUSED')) throw error;
    /** An error if a wrong clock explains the failure, and otherwise a string. */
    const clockResult = await compareClocks({ addr: remoteAddr }, clock, options.signal);
    throw typeof clockResult === 'string' ? error : clockResult;
  });
}

type NodeCaClient = InstanceType<typeof NodeCa>;

/** Runs `use` with a client, and closes the client afterwards. */
export async function withNodeCa<T>(target: RpcTarget, use: (client: NodeCaClient) => Promise<T>): Promise<T> {
  const client = connect(NodeCa, target);
  try {
    return await use(client);
  } finally {
    client.close();
  }
}
