/**
 * Requests certificates from external certificate authorities, by the sign API of cfssl (POST, JSON, HTTPS), as
 * swarmkit does. A manager presents its own certificate. The server must have a certificate of a root that the cluster
 * trusts. Callers must verify the certificate that they get (sign.ts).
 */
import { request as httpsRequest } from 'node:https';
import { must } from '../../../lib/assert.js';
import { SystemClock, type Cancel, type Millis } from '../../../lib/clock.js';
import { getErrorMessage, swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import type { Identity } from '../../../proto/rpc/identity.js';

/** Shorter than the time that a node waits for its certificate. */
const TIMEOUT_MS: Millis = 4_000;
/** If no CA responds, the requests are staggered so that all CAs have been tried within this time. */
const ALL_TRIED_WITHIN_MS: Millis = 1_500;
const systemClock = new SystemClock();

export interface CfsslSignRequest {
  /** PKCS #10, PEM. */
  certificate_request: string;
  hosts?: string[];
  /** Replaces the subject of the request. */
  subject?: { CN: string; names: { O?: string; OU?: string }[] };
  /** Profile in cfssl's configuration. Default: cfssl's default profile. */
  profile?: string;
}

export interface ExternalCaOptions {
  /** Roots, in PEM, that may have signed the server's certificate. */
  roots: string;
  /** This manager's client certificate and key. Undefined if it has none yet. */
  identity: Identity | undefined;
}

/**
 * Returns the certificate, in PEM, from the first of `urls` that signs. Tries the next URL as soon as a request fails
 * or is slow, since the caller's timeout is too short to wait for several unreachable CAs in turn. Throws EXTERNAL_CA
 * with the error of the last URL.
 */
export async function signExternally(
  urls: readonly string[],
  request: CfsslSignRequest,
  options: ExternalCaOptions,
): Promise<string> {
  const body = JSON.stringify(request);
  const finished = new AbortController();
  const signal = AbortSignal.any([finished.signal, AbortSignal.timeout(TIMEOUT_MS)]);
  const failures: Error[] = [];
  let nextIndex = 0;
  let failedCount = 0;
  let cancel: Cancel = () => undefined;
  const firstCertificate = new Promise<string>((resolve, reject) => {
    const tryNextUrl = (): void => {
      cancel();
      const index = nextIndex++;
      const url = urls[index];
      if (url === undefined || finished.signal.aborted) return;
      cancel = systemClock.after(ALL_TRIED_WITHIN_MS / urls.length, tryNextUrl);
      post(url, body, options, signal)
        .then((responseBody) => resolve(parseSignResponse(responseBody)))
        .catch((error: unknown) => {
          failures[index] = swarmError('EXTERNAL_CA', { url, detail: getErrorMessage(error) }, { cause: error });
          if (++failedCount === urls.length) reject(must(failures.at(-1), 'a failure'));
          else tryNextUrl();
        });
    };
    tryNextUrl();
  });
  try {
    return await firstCertificate;
  } finally {
    cancel();
    finished.abort();
  }
}

function post(url: string, body: string, { roots, identity }: ExternalCaOptions, signal: AbortSignal): Promise<string> {
  return new Promise((resolve, reject) => {
    const request = httpsRequest(url, {
      method: 'POST',
      headers: { 'content-type': 'application/json', 'content-length': Buffer.byteLength(body) },
      agent: false,
      signal,
      ca: roots,
      ...(identity && { cert: identity.certificatePem, key: identity.keyPem }),
    });
    const fail = (error: Error): void =>
      reject(error.name === 'AbortError' ? new Error(`no answer within ${TIMEOUT_MS / 1000} s`) : error);
    request.once('error', fail);
    request.once('response', (response) => {
      const chunks: Buffer[] = [];
      let bytes = 0;
      response.once('error', fail);
      response.on('data', (chunk: Buffer) => {
        bytes += chunk.length;
        if (bytes <= limits.external_ca_answer_bytes_max) return void chunks.push(chunk);
        response.destroy(new Error(`its answer is over ${limits.external_ca_answer_bytes_max} bytes`));
      });
      response.once('end', () => {
        const text = Buffer.concat(chunks).toString('utf8');
        if (response.statusCode === 200) resolve(text);
        else reject(new Error(`status ${response.statusCode ?? 0}: ${text.trim().slice(0, 200)}`));
      });
    });
    request.end(body);
  });
}

/** cfssl: { success, result: { certificate }, errors: [{ code, message }] } */
function parseSignResponse(responseBody: string): string {
  const { success, result, errors } = JSON.parse(responseBody) as {
    success?: unknown;
    result?: { certificate?: unknown } | null;
    errors?: { message?: unknown }[] | null;
  };
  const certificate = result?.certificate;
  if (success === true && typeof certificate === 'string') return certificate;
  throw new Error(
    (errors ?? []).map(({ message }) => String(message)).join('; ') || 'there is no certificate in its answer',
  );
}
