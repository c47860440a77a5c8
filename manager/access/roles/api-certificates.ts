import { DAY, millisToNanos, type Clock } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import type { Log } from '../../../lib/log.js';
import type { Random } from '../../../lib/random.js';
import { validateHolderName } from '../../../model/access/grants.js';
import type { IssueApiCertificateRequest } from '../../../proto/gen/swarm/v1/IssueApiCertificateRequest.js';
import type { IssueApiCertificateResponse } from '../../../proto/gen/swarm/v1/IssueApiCertificateResponse.js';
import type { Store } from '../../store/types.js';
import { ensureApiRoot } from '../ca/api-root.js';
import { verifyCsr, issueApiTlsCertificate } from '../ca/issue.js';
import { GrantApi } from './grants.js';

const DAYS_MAX = limits.certificate_ms_max / DAY;

interface Options {
  store: Store;
  clock: Clock;
  random: Random;
  log: Log;
}

/**
 * Issues a certificate for the Docker API: for a server if `hosts` is given, else for a client.
 *
 * - A client certificate gets a grant: a stored record that gives it the role `admin`.
 * - `revoke` first replaces the API's root CA, which invalidates all earlier certificates.
 * - A request with an empty `csr` returns only the root certificate.
 *
 * Throws INVALID_FIELD, LIMIT_REACHED, CSR_INVALID.
 */
export async function issueApiCertificate(
  options: Options,
  request: IssueApiCertificateRequest,
  author = '',
): Promise<IssueApiCertificateResponse> {
  const { clock, random, log } = options;
  const { name, csr, days, hosts, revoke } = request;
  if (csr.length > 0) await validateCertificateRequest(request); // an invalid request must not revoke anything
  const ca = await ensureApiRoot(options, revoke);
  if (revoke) log.warn({}, 'revoked all certificates for the Docker API');
  if (csr.length === 0) return { certificate: Buffer.alloc(0), root: ca.certificate };
  const lifetime = days * DAY;
  if (hosts.length === 0) {
    const grant = { name, role: 'admin' as const, lifetime: millisToNanos(lifetime), stacks: [], shared: [] };
    const { certificate, root } = await new GrantApi(options).addCertificate(grant, csr, author);
    return { certificate, root };
  }
  const root = { certificatePem: ca.certificate.toString(), keyPem: ca.key.toString() };
  const certificate = await issueApiTlsCertificate(root, csr, { name, hosts }, { now: clock.now(), lifetime }, random);
  return { certificate: Buffer.from(certificate), root: ca.certificate };
}

/** `name` is the name of the user or machine that will hold the certificate. */
async function validateCertificateRequest({ name, csr, days, hosts }: IssueApiCertificateRequest): Promise<void> {
  validateHolderName(name);
  if (days < 1 || days > DAYS_MAX)
    throw swarmError('INVALID_FIELD', { field: 'days', value: days, expected: `1 to ${DAYS_MAX}` });
  if (hosts.length > limits.api_hosts_max)
    throw swarmError('LIMIT_REACHED', { what: 'the number of names of a server', limit: limits.api_hosts_max });
  await verifyCsr(csr);
}
