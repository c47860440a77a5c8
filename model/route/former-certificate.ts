/**
 * Finds the TLS certificate that a user had provided in a secret for a host name, before the service's HTTP route
 * changed to an automatic certificate. The reverse proxies keep serving it until the leader has obtained a new
 * certificate.
 */
import type { Secret, Service } from '../../proto/types.js';
import { readSitePem, type SitePem } from './certificate-pem.js';

interface StoreView {
  services: { byRouteHost(host: string): Iterable<Service> };
  secrets: { get(id: string): Secret | undefined };
}

export function readSitePemFromSecret(secretId: string, { secrets }: Pick<StoreView, 'secrets'>): SitePem | undefined {
  const secret = secrets.get(secretId);
  const site = secret && readSitePem(secret.spec.data);
  return site && 'pem' in site ? site : undefined;
}

/**
 * Returns the former certificate with its key (a `SitePem`), from the previous specification of a service with a route
 * for `host`. The service's next change replaces that specification, so the leader copies the certificate into the
 * stored certificate record of that host name.
 */
export function findFormerSitePem(host: string, view: StoreView): SitePem | undefined {
  const routes = [...view.services.byRouteHost(host)].flatMap(({ previous_spec }) => previous_spec?.routes ?? []);
  const former = routes.find((route) => route.host === host && route.tls === 'secret');
  return former && readSitePemFromSecret(former.secret_id, view);
}
