/**
 * The in-memory copy of the records that the managers send for this node's reverse proxy: its settings, the services
 * with routes, the tasks that get their requests ("serving" tasks, or "targets") and the TLS certificates. An invalid
 * record is omitted, without affecting the others.
 */
import { createHash } from 'node:crypto';
import type { Clock, Millis } from '../../lib/clock.js';
import { stripPrefixLength } from '../../lib/ip.js';
import { isGuardedRoute } from '../../model/route/rules.js';
import { ipv4, formatForDisplay, subnet, type FieldViolation } from '../../proto/check.js';
import type { LostTarget } from '../../proto/gen/swarm/v1/LostTarget.js';
import type { NetworkChanges } from '../../proto/gen/swarm/v1/NetworkChanges.js';
import type { ProxyRecord } from '../../proto/gen/swarm/v1/ProxyRecord.js';
import type { RoutedService } from '../../proto/gen/swarm/v1/RoutedService.js';
import type { RouteTarget } from '../../proto/gen/swarm/v1/RouteTarget.js';
import type { ServedCertificate } from '../../proto/gen/swarm/v1/ServedCertificate.js';
import type { StoppingTarget } from '../../proto/gen/swarm/v1/StoppingTarget.js';
import {
  hostCheck,
  pageCheck,
  normalizePem,
  routeCheck,
  serviceCheck,
  routeTargetCheck,
  thumbprintCheck,
  usersCheck,
} from './record-check.js';

export interface ProxyCertificate {
  /** A digest of the host name and the content. */
  name: string;
  /** Undefined if the PEM is invalid. The host name then keeps its current certificate. */
  pem: string | undefined;
}

/**
 * Takes the result of a validation, which is undefined for a valid value. Records a violation, and returns whether the
 * value is valid.
 */
type ValidationReporter = (violation: FieldViolation | undefined) => boolean;

/** The valid records of one kind, by key. */
class RecordTable<Received extends { key: string }, Validated> extends Map<string, Validated> {
  /** The validation error of each record that is wholly or partly invalid, by key. */
  readonly faults = new Map<string, FieldViolation>();
  readonly #validate: (record: Received, accept: ValidationReporter) => Validated | undefined;

  constructor(validate: (record: Received, accept: ValidationReporter) => Validated | undefined) {
    super();
    this.#validate = validate;
  }

  /** Returns whether there was anything to apply. */
  apply(updates: readonly Received[], removals: readonly string[], kind: 'full' | 'increment'): boolean {
    const staleKeys = kind === 'full' ? [...this.keys(), ...this.faults.keys()] : removals;
    for (const key of [...staleKeys, ...updates.map((record) => record.key)]) {
      this.delete(key);
      this.faults.delete(key);
    }
    for (const record of updates) {
      const validated = this.#validate(record, (violation) => {
        if (violation) this.faults.set(record.key, violation);
        return !violation;
      });
      if (validated) this.set(record.key, validated);
    }
    return staleKeys.length + updates.length > 0;
  }
}

export class ProxyRecords {
  readonly #proxies = new RecordTable(validateProxy);
  readonly #services = new RecordTable(validateService);
  readonly #targets = new RecordTable(validateTarget);
  readonly #certificates = new RecordTable(validateCertificate);
  readonly #tasksOnDownNodes = new RecordTable((record: LostTarget) => record);
  readonly #stoppingTasks = new RecordTable((record: StoppingTarget) => record);
  #servicesById = new Map<string, RoutedService>();
  #unreachableTaskIds: ReadonlySet<string> = new Set();
  #sourceAddress = '';
  #version = 0;
  #gapStarts: ReadonlyMap<string, Millis> = new Map();
  /** By the id of a service, and the name of one that it waits for. */
  #waitStarts: ReadonlyMap<string, ReadonlyMap<string, Millis>> = new Map();
  readonly #clock: Pick<Clock, 'now'>;

  constructor(clock: Pick<Clock, 'now'>) {
    this.#clock = clock;
  }

  apply(changes: NetworkChanges, kind: 'full' | 'increment'): void {
    const sourceAddress = stripPrefixLength(changes.update_networks.find(({ ingress }) => ingress)?.node_address ?? '');
    /** `ipv4` is a check, which returns undefined if the address is valid. */
    const hasNewSourceAddress = sourceAddress !== this.#sourceAddress && !ipv4(sourceAddress, '');
    if (hasNewSourceAddress) this.#sourceAddress = sourceAddress;
    const hasNewServices = this.#services.apply(changes.update_routes, changes.remove_routes, kind);
    if (hasNewServices) this.#servicesById = new Map([...this.#services.values()].map((entry) => [entry.key, entry]));
    const changed = [
      hasNewSourceAddress,
      hasNewServices,
      this.#proxies.apply(changes.update_proxies, changes.remove_proxies, kind),
      this.#tasksOnDownNodes.apply(changes.update_lost, changes.remove_lost, kind),
      this.#stoppingTasks.apply(changes.update_stopping, changes.remove_stopping, kind),
      this.#targets.apply(changes.update_targets, changes.remove_targets, kind),
      this.#certificates.apply(changes.update_certificates, changes.remove_certificates, kind),
    ];
    if (!changed.includes(true)) return;
    this.#version++;
    this.#gapStarts = this.#computeGapStarts();
    this.#waitStarts = this.#computeWaitStarts();
  }

  #computeWaitStarts(): Map<string, Map<string, Millis>> {
    const now = Math.round(this.#clock.now());
    const waiting = [...this.#servicesById.values()].filter(({ awaited_services }) => awaited_services.length > 0);
    return new Map(
      waiting.map(({ key, awaited_services: names }) => [
        key,
        new Map(names.map((name) => [name, this.#waitStarts.get(key)?.get(name) ?? now])),
      ]),
    );
  }

  /**
   * Returns, for each service that should have a serving task but has none, the time at which that began. A canary task
   * that gets 0 percent of the requests does not count as serving.
   */
  #computeGapStarts(): Map<string, Millis> {
    const servedServiceIds = new Set<string>();
    for (const { service_id: id, canary } of this.#targets.values())
      if (!canary || this.#servicesById.get(id)?.canary_percent !== 0) servedServiceIds.add(id);
    const servicesWithoutTask = [...this.#servicesById.values()].filter(
      ({ key, expects_task }) => expects_task && !servedServiceIds.has(key),
    );
    return new Map(
      servicesWithoutTask.map(({ key }) => [key, this.#gapStarts.get(key) ?? Math.round(this.#clock.now())]),
    );
  }

  /** Sets the tasks that this node cannot reach. Returns whether the set has changed. */
  setAvoidedTasks(taskIds: ReadonlySet<string>): boolean {
    if (taskIds.size === this.#unreachableTaskIds.size && taskIds.isSubsetOf(this.#unreachableTaskIds)) return false;
    this.#unreachableTaskIds = taskIds;
    this.#version++;
    return true;
  }

  /** Increases with each change. */
  get version(): number {
    return this.#version;
  }
  /** The proxy's settings. Undefined if the node must not run a proxy. */
  get proxy(): ProxyRecord | undefined {
    return this.#proxies.get('proxy');
  }
  /** The services with routes, by service id. */
  get services(): ReadonlyMap<string, RoutedService> {
    return this.#servicesById;
  }
  /** The serving tasks, by task id. */
  get targets(): ReadonlyMap<string, RouteTarget> {
    return this.#targets;
  }
  /**
   * A gap is a period in which a service expects a task but has no serving task. Maps the service's id to the start of
   * its gap.
   */
  get gaps(): ReadonlyMap<string, Millis> {
    return this.#gapStarts;
  }
  /** For each service that waits for services that it needs: when the latest of these waits began. */
  get dependencyWaits(): ReadonlyMap<string, Millis> {
    return new Map([...this.#waitStarts].map(([id, starts]) => [id, Math.max(...starts.values())]));
  }
  /** The ids of the tasks whose nodes are down. */
  get lost(): Pick<ReadonlySet<string>, 'has'> {
    return this.#tasksOnDownNodes;
  }
  /** The tasks that await their signal, by task id. */
  get stopping(): ReadonlyMap<string, StoppingTarget> {
    return this.#stoppingTasks;
  }
  /** The ids of the tasks that this node cannot reach. */
  get avoided(): ReadonlySet<string> {
    return this.#unreachableTaskIds;
  }
  /** Whether any route logs requests. */
  get logsRequests(): boolean {
    return this.#services.values().some(({ routes }) => routes.some((route) => route.log_requests));
  }
  /** The TLS certificates, by host name. */
  get certificates(): ReadonlyMap<string, ProxyCertificate> {
    return this.#certificates;
  }
  /**
   * This node's last known address in the ingress network, from which the proxy connects to tasks. "" if it never had
   * one.
   */
  get source(): string {
    return this.#sourceAddress;
  }
  /** One line for each record that is wholly or partly invalid. */
  get problems(): string[] {
    const tables = { settings: this.#proxies, service: this.#services, task: this.#targets, host: this.#certificates };
    return Object.entries(tables).flatMap(([kind, { faults }]) =>
      [...faults].map(
        ([key, { field, value, expected }]) =>
          `${kind} ${formatForDisplay(key)}: ${field} "${value}" is not ${expected}`,
      ),
    );
  }
}

function validateProxy(record: ProxyRecord, accept: ValidationReporter): ProxyRecord {
  const { trusted_networks: networks, acme_thumbprint: thumbprint } = record;
  return {
    ...record,
    trusted_networks: networks.filter((network) => accept(subnet(network, 'trusted network'))),
    acme_thumbprint: accept(thumbprintCheck(thumbprint, 'account')) ? thumbprint : '',
    // A host name in maintenance mode answers requests with an HTML page. If its custom page is invalid, it stays in
    // that mode, with the default page.
    maintenance: record.maintenance.map((entry) =>
      accept(pageCheck(entry.page, 'page')) ? entry : { ...entry, page: '' },
    ),
  };
}

function validateService(record: RoutedService, accept: ValidationReporter): RoutedService | undefined {
  if (!accept(serviceCheck(record, ''))) return undefined;
  const invalidRoutes = new Set(record.routes.filter((route) => !accept(routeCheck(route, 'route'))));
  // If an invalid route restricts access, the whole service is omitted. Otherwise its other routes would get that
  // route's requests, without the restriction.
  if ([...invalidRoutes].some(isGuardedRoute)) return undefined;
  return {
    ...record,
    routes: record.routes.filter((route) => !invalidRoutes.has(route)),
    user_lists: record.user_lists.filter((list) => accept(usersCheck(list, 'users'))),
  };
}

function validateTarget(record: RouteTarget, accept: ValidationReporter): RouteTarget | undefined {
  return accept(routeTargetCheck(record, '')) ? record : undefined;
}

function validateCertificate(
  { key: host, pem: receivedPem }: ServedCertificate,
  accept: ValidationReporter,
): ProxyCertificate | undefined {
  if (!accept(hostCheck(host, 'name'))) return undefined;
  const pem = normalizePem(receivedPem);
  if (pem === undefined) accept({ field: 'certificate', value: '…', expected: 'a short chain and one key in PEM' });
  return { name: createHash('sha256').update(`${host} ${receivedPem}`).digest('hex').slice(0, 32), pem };
}
