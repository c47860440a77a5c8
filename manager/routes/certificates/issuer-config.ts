/** Finds the issuer that should sign a host's certificate, from its routes and the cluster's ACME settings. */
import { directoryFor } from '../../../model/route/certificate-report.js';
import { routesAt } from '../../../model/route/hosts.js';
import type { AcmeSettings } from '../../../proto/gen/swarm/v1/AcmeSettings.js';
import type { StoreView } from '../../store/types.js';
import { digestOf } from '../outbound/digest.js';

/** For the cluster's own authority, all settings are empty. */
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

/** Returns undefined if the leader has no certificate to get for the host. */
export function issuerConfigFor(host: string, view: StoreView): IssuerConfig | undefined {
  const route = routesAt(host, view.services).find(({ tls }) => tls === 'acme' || tls === 'internal');
  if (!route) return undefined;
  const cluster = view.cluster();
  const chosen = route.tls === 'acme' ? cluster?.spec.acme : null;
  const settings = { ...NO_SETTINGS, ...chosen, directory: directoryFor(route, cluster) };
  return { ...settings, digest: digestOf(Object.values(settings)) };
}

export const isInternal = ({ directory }: IssuerConfig): boolean => directory === '';
