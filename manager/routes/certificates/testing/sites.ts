/** A store with three nodes whose proxies serve, and the changes that tests make to it. */
import { must } from '../../../../lib/assert.js';
import type { Clock } from '../../../../lib/clock.js';
import { FEATURE_LEVEL } from '../../../../lib/version.js';
import { buildCertificateReport } from '../../../../model/route/certificate-report.js';
import { listHostRoutes } from '../../../../model/route/hosts.js';
import { makeDnsZone } from '../../../../proto/dns-objects.js';
import type { AcmeSettingsInput } from '../../../../proto/gen/swarm/v1/AcmeSettings.js';
import type { CertificateReport } from '../../../../proto/gen/swarm/v1/CertificateReport.js';
import type { DnsZoneSpecInput } from '../../../../proto/gen/swarm/v1/DnsZoneSpec.js';
import type { RouteInput } from '../../../../proto/gen/swarm/v1/Route.js';
import { makeCluster, makeNetwork, makeNode, makeService } from '../../../../proto/objects.js';
import type { Node, SiteCertificate } from '../../../../proto/types.js';
import type { MemoryStore } from '../../../store/memory-store.js';
import { localStore } from '../../../testing/store.js';

export class Sites {
  readonly store: MemoryStore;
  readonly #clock: Clock;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.store = localStore(clock);
  }

  /** The nodes are n1, n2 and so on. */
  async form(addresses: readonly string[], acme: AcmeSettingsInput): Promise<void> {
    const cluster = makeCluster({ id: 'cluster', feature_level: FEATURE_LEVEL, spec: { acme } });
    await this.store.update(() => [{ action: 'create', kind: 'cluster', object: cluster }]);
    const ingress = makeNetwork({ id: 'ingress', spec: { name: 'ingress', ingress: true } });
    await this.store.update(() => [{ action: 'create', kind: 'network', object: ingress }]);
    const nodes = addresses.map((addr, at) => {
      const description = {
        hostname: `n${at + 1}`,
        feature_level: FEATURE_LEVEL,
        proxy: { state: 'serving' },
      } as const;
      return makeNode({ id: `n${at + 1}`, description, status: { state: 'ready', addr } });
    });
    await this.store.update(() => nodes.map((object) => ({ action: 'create', kind: 'node', object })));
  }

  /** Gives the service `web` these routes. */
  route(...routes: (string | RouteInput)[]): Promise<void> {
    const spec = { name: 'web', routes: routes.map((host) => (typeof host === 'string' ? { host, port: 80 } : host)) };
    return this.store.update(({ services }) => {
      const old = services.get('web');
      const object = makeService({ ...old, id: 'web', spec, previous_spec: old?.spec ?? null });
      return [{ action: old ? 'update' : 'create', kind: 'service', object }];
    });
  }

  set(settings: AcmeSettingsInput): Promise<void> {
    return this.store.update((view) => {
      const old = must(view.cluster(), 'the cluster');
      const object = makeCluster({ ...old, spec: { acme: { ...old.spec.acme, ...settings } } });
      return [{ action: 'update', kind: 'cluster', object }];
    });
  }

  /** Adds a zone, or changes it. */
  setZone(spec: DnsZoneSpecInput & { name: string }): Promise<void> {
    return this.store.update(({ dnsZones }) => {
      const old = dnsZones.get(spec.name);
      const object = makeDnsZone({ ...old, id: spec.name, spec });
      return [{ action: old ? 'update' : 'create', kind: 'dns_zone', object }];
    });
  }

  changeNode(id: string, change: (node: Node) => Node): Promise<void> {
    return this.store.update(({ nodes }) => [
      { action: 'update', kind: 'node', object: change(must(nodes.get(id), id)) },
    ]);
  }

  record(host: string): SiteCertificate | undefined {
    return this.store.view.certificates.byHost(host);
  }

  report(host: string): CertificateReport {
    const { view } = this.store;
    const route = must(listHostRoutes(host, view.services)[0], `a route for ${host}`);
    return must(buildCertificateReport(route, view, this.#clock.now()), 'a report');
  }
}
