/** The user's own certificate that a host has just given up. It serves until the leader has another. */
import type { Secret, Service } from '../../proto/types.js';
import { readSitePem, type SitePem } from './certificate-pem.js';

interface View {
  services: { byRouteHost(host: string): Iterable<Service> };
  secrets: { get(id: string): Secret | undefined };
}

export function siteInSecret(secretId: string, { secrets }: Pick<View, 'secrets'>): SitePem | undefined {
  const secret = secrets.get(secretId);
  const site = secret && readSitePem(secret.spec.data);
  return site && 'pem' in site ? site : undefined;
}

/** It is known only until the service's next change. So the leader copies it into the host's record. */
export function formerSite(host: string, view: View): SitePem | undefined {
  const routes = [...view.services.byRouteHost(host)].flatMap(({ previous_spec }) => previous_spec?.routes ?? []);
  const former = routes.find((route) => route.host === host && route.tls === 'secret');
  return former && siteInSecret(former.secret_id, view);
}
