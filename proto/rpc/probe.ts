/**
 * Finds out who listens at an address by a TLS handshake alone, without a gRPC call, so that the reason for a failure
 * is known at once.
 */
import type { X509Certificate } from 'node:crypto';
import { connect } from 'node:tls';
import type { Clock } from '../../lib/clock.js';
import { getErrorMessage, swarmError, tryCall } from '../../lib/errors.js';
import { parseAddr } from './address.js';
import { readNodeCertificate, ROLE_UNITS, type NodeCertificateInfo } from './certificate.js';
import { checkManagerCertificate } from './client.js';
import { buildTlsOptions, type LiveIdentity } from './identity.js';

/** Timeout of the handshake. A busy host takes much longer than a network round trip. */
const TIMEOUT_MS = 3_000;

/**
 * Resolves if the manager `nodeId` responds. Throws UNREACHABLE with the reason, and INVALID_FIELD for an invalid
 * address.
 */
export function probeManager(options: {
  addr: string;
  identity: LiveIdentity;
  nodeId: string;
  clock: Clock;
}): Promise<void> {
  const { addr, identity, nodeId, clock } = options;
  const { host, port } = parseAddr(addr);
  return new Promise((resolve, reject) => {
    const socket = connect({
      host,
      port,
      ...buildTlsOptions(identity.current),
      ALPNProtocols: ['h2'],
      servername: ROLE_UNITS.manager,
      checkServerIdentity: (_, certificate) => checkManagerCertificate(certificate, identity.current.clusterId, nodeId),
    });
    const fail = (detail: string, cause?: unknown): void => {
      cancelTimeout();
      socket.destroy();
      reject(swarmError('UNREACHABLE', { addr, detail }, { cause }));
    };
    const cancelTimeout = clock.after(TIMEOUT_MS, () => fail(`no answer within ${TIMEOUT_MS / 1000} s`));
    socket.once('error', (error) => fail(getErrorMessage(error), error));
    socket.once('secureConnect', () => {
      cancelTimeout();
      socket.end(); // a reset would look like a failed handshake to the other side
      resolve();
    });
  });
}

/**
 * Returns the content of the certificate at `addr`, or undefined if no manager responds there. The certificate is not
 * verified: it is good for messages to users, but proves nothing.
 */
export function fetchUnverifiedIdentity(addr: string, clock: Clock): Promise<NodeCertificateInfo | undefined> {
  const { host, port } = parseAddr(addr);
  return new Promise((resolve) => {
    const socket = connect({ host, port, ALPNProtocols: ['h2'], rejectUnauthorized: false });
    const settle = (info?: NodeCertificateInfo): void => {
      cancelTimeout();
      socket.end();
      resolve(info);
    };
    const cancelTimeout = clock.after(TIMEOUT_MS, () => {
      socket.destroy();
      settle();
    });
    socket.on('error', () => settle());
    socket.once('secureConnect', () => settle(tryReadCertificate(socket.getPeerX509Certificate())));
  });
}

function tryReadCertificate(certificate: X509Certificate | undefined): NodeCertificateInfo | undefined {
  return certificate && tryCall(() => readNodeCertificate(certificate)); // it may be a certificate of another program
}
