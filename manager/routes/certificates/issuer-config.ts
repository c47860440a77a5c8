/**
 * Finds the issuer that should sign the TLS certificate of a host name, from the HTTP routes for that name and the
 * cluster's ACME settings. The issuer is an ACME server, or the cluster's own CA (`internal`).
 */
import { getIssuerDirectory } from '../../../model/route/certificate-report.js';
import { listHostRoutes } from '../../../model/route/hosts.js';
import type { AcmeSettings } from '../../../proto/gen/swarm/v1/AcmeSettings.js';
import type { StoreView } from '../../store/types.js';
import { computeShortDigest } from '../outbound/digest.js';

/** For the cluster's own CA, all settings are empty. `eab_id` and `eab_key` are for ACME's External Account Binding. */
export interface IssuerConfig extends AcmeSettings {
  /** A hash of the settings, which shows that they have changed. */
  digest: string;
}

const NO_SETTINGS: AcmeSettings = {
  directory: '',
  ca_certificate: '',
  email: '',
  profile: '',
  eab_id: '',
  eab_key: '',
};

/**
 * Returns undefined if no route of the host asks for a certificate from an ACME server or from the cluster's own CA.
 */
export function findIssuerConfig(host: string, view: StoreView): IssuerConfig | undefined {
  const route = listHostRoutes(host, view.services).find(({ tls }) => tls === 'acme' || tls === 'internal');
  if (!route) return undefined;
  const cluster = view.cluster();
  const chosen = route.tls === 'acme' ? cluster?.spec.acme : null;
  const settings = { ...NO_SETTINGS, ...chosen, directory: getIssuerDirectory(route, cluster) };
  return { ...settings, digest: computeShortDigest(Object.values(settings)) };
}

/** The cluster's own CA has no ACME directory URL. */
export const isInternalIssuer = ({ directory }: IssuerConfig): boolean => directory === '';
