/**
 * Authorization for the role `deploy`. A grant names the stacks that its holder may change, and further resources that
 * an administrator has shared. This file decides which objects belong to those stacks, and whether a service stays
 * confined to them. A "finding" is something in a specification that needs a check: a privileged option (a string), or
 * the use of a resource.
 */
import { swarmError, type SwarmError } from '../../../lib/errors.js';
import { coversStack, isStackPattern } from '../../../lib/stack-patterns.js';
import {
  faultsOfNetwork,
  findingsOfService,
  howToShare,
  withDriver,
  type Finding,
  type Use,
} from '../../../model/access/confinement.js';
import { explainForeignVolume, isNamedAfter, listInheritedVolumes } from '../../../model/access/volume-owners.js';
import { builtStackOf, grantedStackOf, isEscapedName } from '../../../model/image/built.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { lastGood } from '../../../model/revision/service-history.js';
import { hostsOverlap, isWildcard, routeKey, servedRoutes, wildcardOf } from '../../../model/route/hosts.js';
import { listReservations, refuseReserved, type RouteReservation } from '../../../model/route/reservations.js';
import { secretBase } from '../../../model/route/service-routes.js';
import { isUpdatePaused, isUpdating } from '../../../model/service/update-state.js';
import { usesTarget } from '../../../model/stack/backup.js';
import { BASE_LABEL, isVersionOf } from '../../../model/stack/payload-versions.js';
import { isTerminal } from '../../../model/task/state.js';
import { lastingName } from '../../../model/volume/names.js';
import { firstTaskOf } from '../../../model/volume/policy.js';
import { makeServiceSpec } from '../../../proto/objects.js';
import type { Holder } from '../../../proto/rpc/caller.js';
import type { NetworkSpec, Route, Service, ServiceSpec, Task, VolumePolicy } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { isServedByHolder } from './confined.js';
import { isOpenPort, isSystemPort } from './open-ports.js';

export interface Named {
  name: string;
  labels: Record<string, string>;
}

/** Matches an object id. Ids are never reused, so an id that is not in the store will never refer to an object. */
const ID = /^[0-9a-z]{25}$/;
const BY_ADMIN = 'An administrator can do that, best in a stack of its own';

const returnsByItself = ({ update_config, canary, auto_update }: ServiceSpec): boolean =>
  update_config?.failure_action === 'rollback' || canary !== null || auto_update !== '';
const wayBackOf = ({ name }: ServiceSpec): string => `the version of ${name} that a failed update would return to`;

/**
 * Among ports, only system ports count: nodes protect the swarm's own ports anyway. A port may become one of those
 * after a holder has published it, and the holder must then still be able to unpublish it.
 */
const givesPower = (finding: Finding): boolean =>
  typeof finding === 'string' || finding.kind !== 'port' || isSystemPort(Number(finding.name));

/**
 * Caches what it reads, so an instance is valid for one state of the store. All checks throw STACK_REFUSED, UNCONFINED
 * or ROUTE_RESERVED.
 */
export class OwnStacks {
  readonly #view: StoreView;
  readonly #holder: Holder;
  /** The stacks that have passed `checkStackUnprivileged`. */
  readonly #untouched = new Set<string>();
  #reservations: RouteReservation[] | undefined;
  #known: ReadonlySet<string> | undefined;

  constructor(view: StoreView, holder: Holder) {
    this.#view = view;
    this.#holder = holder;
  }

  has(stack: string | undefined): boolean {
    return stack !== undefined && coversStack(this.#holder.stacks, stack);
  }

  /** An object without a stack's label belongs to the stack that its name begins with. */
  owns({ name, labels }: Named): boolean {
    return this.#holder.stacks.length > 0 && this.has(labels[STACK_LABEL] ?? this.#stackByName(name));
  }

  checkStack(stack: string): void {
    if (!this.has(stack)) throw this.#foreign(`the stack ${stack}`);
  }

  checkOwn(kind: string, object: Named): void {
    if (!this.owns(object)) throw this.#foreign(`the ${kind} ${object.name}`);
  }

  checkVolume(name: string): void {
    if (!this.#mayUse({ kind: 'volume', name })) throw this.#foreign(`the volume ${name}`);
    const isInherited = (service: Service): boolean =>
      this.owns(service.spec) && listInheritedVolumes(service).includes(name);
    const creator = this.#findForeignCreator(name);
    if (creator === undefined || this.#isShared('volume', name) || [...this.#view.services.values()].some(isInherited))
      return;
    throw swarmError('UNCONFINED', {
      what: 'these project files',
      ...explainForeignVolume('a service', { name, creator }),
    });
  }

  /** Rejects an action that only `admin` may take. */
  refuse(what: string): never {
    const { name, role } = this.#holder;
    throw swarmError('ACCESS_REFUSED', { what, needed: 'admin', name, role });
  }

  /** Every route of the host must belong to one of the holder's stacks. */
  checkSite(host: string): void {
    const users = [...this.#view.services.byRouteHost(host)].filter((service) =>
      servedRoutes(service).some((route) => route.host === host),
    );
    if (users.length === 0) throw this.#foreign(`the host ${host}`);
    for (const { spec } of users) this.checkOwn('service', spec);
  }

  /** A new object must not take a name that another stack may need. */
  checkNew(kind: string, object: Named): void {
    this.checkOwn(kind, object);
    if (this.has(this.#stackByName(object.name))) return;
    const why = `its name does not begin with "${object.labels[STACK_LABEL] ?? ''}_", or is that of another stack`;
    throw swarmError('UNCONFINED', { what: `the ${kind} ${object.name}`, why, remedy: 'Give it another name' });
  }

  /**
   * Deploys, also those of other stacks, read BASE_LABEL as the name of which this object is the newest version. So the
   * holder must own that name too.
   */
  checkPayload(kind: string, spec: Named, before: Named | undefined): void {
    if (before) this.checkOwn(kind, spec);
    else this.checkNew(kind, spec);
    const base = spec.labels[BASE_LABEL];
    if (base !== undefined && base !== before?.labels[BASE_LABEL]) this.checkOwn(kind, { name: base, labels: {} });
  }

  checkNetwork(spec: NetworkSpec): void {
    this.checkNew('network', spec);
    const [fault] = faultsOfNetwork(spec);
    if (fault === undefined) return;
    throw swarmError('UNCONFINED', { what: `the network ${spec.name}`, why: `it ${fault}`, remedy: BY_ADMIN });
  }

  /** Checks a service specification that the holder writes. */
  checkService(spec: ServiceSpec): void {
    const stored = this.#view.services.byName(spec.name);
    if (stored) for (const each of [stored.spec, spec]) this.checkOwn('service', each);
    else this.checkNew('service', spec);
    this.#checkConfined(spec, `the service ${spec.name}`, 'it');
    // The service whose network this one shares may be in another of the holder's stacks, and an administrator may have
    // put it into the host network.
    const owner = this.#view.services.byName(spec.task_template.network_owner);
    if (owner) this.checkUntouchedByAdmin(owner.spec);
    this.#checkHosts(spec.routes, stored?.spec.routes ?? [], `the service ${spec.name}`);
    // While no version has been stable, a failed update rolls back to the previous specification.
    if (stored?.previous_spec && returnsByItself(spec) && !lastGood(this.#view.serviceRevisions.byService(stored.id)))
      this.#checkConfined(stored.previous_spec, wayBackOf(spec), 'it');
  }

  /** A failed update may roll back automatically, to a version with a route whose host another stack now serves. */
  checkWayBack({ spec, previous_spec: previous }: Service): void {
    if (!previous || !returnsByItself(spec)) return;
    this.#checkHosts(previous.routes, this.#view.services.byName(spec.name)?.spec.routes ?? [], wayBackOf(spec));
  }

  /**
   * A route could take over the requests of another stack, by a longer path or by a name below that stack's wildcard.
   * It could also replace that stack's certificate. Routes that are already stored stay allowed, since an administrator
   * may have set them up.
   */
  #checkHosts(routes: readonly Route[], stored: readonly Route[], what: string): void {
    const claimOf = (route: Route): string => `${routeKey(route)} ${route.tls} ${secretBase(route)}`;
    const had = new Set(stored.map(claimOf));
    for (const route of routes.filter((each) => !had.has(claimOf(each)) && !this.#isShared('host', each.host))) {
      const { host } = route;
      const theirs = this.#foreignHost(host);
      if (theirs !== undefined)
        throw swarmError('UNCONFINED', {
          what,
          why: `it has a route for ${host}, and another stack serves ${theirs}`,
          remedy: howToShare('host', host),
        });
      if (!stored.some((each) => routeKey(each) === routeKey(route))) this.#checkUnreserved(route);
    }
  }

  /**
   * Routes are reserved while their removal can be undone. The store only rejects the same path, but a longer path
   * would also take requests after the undo.
   */
  #checkUnreserved(route: Route): void {
    const all = (this.#reservations ??= listReservations(this.#view.stackRevisions));
    const isOwn = (each: Route): boolean =>
      isServedByHolder(this.#view, this.#holder, each) ||
      all.some((one) => this.has(one.stack) && routeKey(one.route) === routeKey(each));
    const reserved = all.find((one) => hostsOverlap(one.route.host, route.host) && !isOwn(one.route));
    if (reserved && !isOwn(route)) throw refuseReserved(reserved, route.host);
  }

  /** Returns a host of another stack that overlaps with `host`, which may be a wildcard. */
  #foreignHost(host: string): string | undefined {
    const { services } = this.#view;
    const near = isWildcard(host)
      ? [...services.values()]
      : [host, wildcardOf(host)].flatMap((each) => [...services.byRouteHost(each)]);
    return near
      .filter(({ spec }) => !this.owns(spec))
      .flatMap((service) => this.#versionsOf(service).flatMap(({ routes }) => routes))
      .find((route) => hostsOverlap(route.host, host))?.host;
  }

  /**
   * An administrator may have given a service in one of the holder's stacks more rights. The holder controls that
   * service's images, volumes and neighbouring services, so the whole stack is then closed to the holder. The versions
   * that an update may roll back to count too.
   */
  checkUntouchedByAdmin(object: Named): void {
    const stack = object.labels[STACK_LABEL] ?? this.#stackByName(object.name) ?? '';
    if (this.#untouched.has(stack)) return;
    const what = `changes of the stack ${stack}`;
    for (const service of this.#servicesOf(stack)) {
      const subject = `its service ${service.spec.name}`;
      for (const spec of this.#versionsOf(service))
        this.#checkFindings(findingsOfService(spec).filter(givesPower), what, subject);
      for (const task of this.#view.tasks.byService(service.id))
        if (!isTerminal(task.status.state) || task.spec_version.index === service.spec_version.index)
          this.#checkVolumes(task, what, subject);
    }
    this.#untouched.add(stack);
  }

  checkTask(task: Task): void {
    const service = { name: task.service_name, labels: task.service_labels };
    this.checkOwn('service', service);
    const spec = makeServiceSpec({ ...service, task_template: task.spec });
    this.#checkConfined(spec, `work in the service ${spec.name}`, 'it');
    this.#checkVolumes(task, `work in the service ${spec.name}`, 'it');
    this.checkUntouchedByAdmin(service);
  }

  checkImageName(image: string): void {
    const stack = grantedStackOf(this.#holder.stacks, image);
    if (stack === undefined) {
      const other = builtStackOf(image);
      if (other !== undefined && isEscapedName(other) && this.#holder.stacks.some(isStackPattern))
        throw this.#foreign(`the image ${image}. With a pattern, --build needs a name in lower case, such as pr-12`);
      const what = `the image ${image}. It may send images only with "stack deploy --build"`;
      // The names of the managers' own images have a dot where other images have their stack name.
      throw this.#foreign(other === undefined || other.includes('.') ? what : `the stack ${other}`);
    }
    this.checkUntouchedByAdmin({ name: '', labels: { [STACK_LABEL]: stack } });
  }

  #checkConfined(spec: ServiceSpec, what: string, subject: string): void {
    const findings = findingsOfService(spec);
    this.#checkFindings(findings, what, subject);
    const inherited = listInheritedVolumes(this.#view.services.byName(spec.name));
    for (const use of findings) {
      if (typeof use === 'string' || use.source === undefined || inherited.includes(use.source)) continue;
      for (const name of this.#listRecordedNames(use, spec)) {
        const creator = this.#findForeignCreator(name);
        if (creator === undefined) continue;
        if (!this.#isShared('volume', name))
          throw swarmError('UNCONFINED', { what, ...explainForeignVolume(subject, { name, creator }) });
        if (use.isChanged)
          throw swarmError('UNCONFINED', { what, ...this.#inWords({ ...use, name, isPrefix: false }, subject) });
      }
    }
  }

  /**
   * Expands a per-slot volume name from the stored volume records, not from the slots, since the number of replicas is
   * not validated yet.
   */
  #listRecordedNames({ name: prefix, source = '', isPrefix }: Use, spec: ServiceSpec): string[] {
    if (!isPrefix) return [prefix];
    const isOfSlot = (name: string): boolean =>
      lastingName(source, { ...firstTaskOf(spec), slot: parseInt(name.slice(prefix.length), 10) || 1 }) === name;
    return Array.from(this.#view.volumes.values(), ({ name }) => name).filter(
      (name) => name.startsWith(prefix) && isOfSlot(name),
    );
  }

  /**
   * Returns the stack that created the volume, unless the holder has that stack. Such a volume does not close the stack
   * that uses it: nodes reject the task, and the holder must be able to fix the stack file.
   */
  #findForeignCreator(volume: string): string | undefined {
    // A copy that a restore or a move has set aside has its own name.
    return [...this.#view.volumes.values()]
      .filter(({ name, copies }) => name === volume || copies.some((copy) => copy.name === volume))
      .find(({ creator }) => creator !== '' && !this.has(creator))?.creator;
  }

  /**
   * Whether one of the holder's stacks created the volume. The volume stays theirs when a stack with a longer matching
   * name appears later.
   */
  #hasCreated(volume: string): boolean {
    const records = [...this.#view.volumes.byName(volume)];
    return records.length > 0 && records.every(({ creator }) => isNamedAfter(volume, creator) && this.has(creator));
  }

  #checkFindings(findings: readonly Finding[], what: string, subject: string): void {
    const finding = findings.find((each) => typeof each === 'string' || !this.#mayUse(each));
    if (finding !== undefined) throw swarmError('UNCONFINED', { what, ...this.#inWords(finding, subject) });
  }

  /**
   * Checks the volumes with a driver that the task's status reports, since only the task's node knows what its volumes
   * really are.
   */
  #checkVolumes({ status, node_id }: Task, what: string, subject: string): void {
    const volume = status.driver_volumes.find((name) => !this.#isShared('volume', name));
    if (volume !== undefined) throw swarmError('UNCONFINED', { what, ...withDriver(subject, volume, node_id) });
  }

  #inWords(finding: Finding, subject: string): { why: string; remedy: string } {
    if (typeof finding === 'string') return { why: `${subject} ${finding}`, remedy: BY_ADMIN };
    const { kind } = finding;
    const { name } = this.#stored(finding) ?? finding;
    if (finding.isJoined) return { why: `${subject} shares the network of the service ${name}`, remedy: BY_ADMIN };
    if (kind === 'service') return { why: `${subject} runs commands in the service ${name}`, remedy: BY_ADMIN };
    if (finding.isPrefix) {
      const why = `${subject} uses volumes that begin with "${name}", which may be those of another stack`;
      return { why, remedy: 'Begin their names with {{.Service.Name}}' };
    }
    if (finding.isChanged)
      return { why: `${subject} sets a policy for the volume ${name} of others`, remedy: BY_ADMIN };
    return {
      why: kind === 'port' ? `${subject} publishes the port ${name}` : `${subject} uses the ${kind} ${name}`,
      remedy: howToShare(kind, name),
    };
  }

  #mayUse(use: Use): boolean {
    const { kind, name } = use;
    if (kind === 'port' && isOpenPort(this.#view, Number(name))) return true;
    if (kind === 'target') return this.#isShared(kind, name) || hasTarget(this.#view, this, name);
    if (use.isPrefix) return this.has(this.#stackByName(name)) && !this.#beginsOtherStack(name);
    if (kind === 'volume' && this.#hasCreated(name)) return true;
    const [stored, named] = [this.#stored(use), this.#stored({ kind, name })];
    if (kind === 'network' && !stored && ID.test(name)) return true;
    // If the id and the name refer to different objects, both must be allowed. A secret that waits for its removal has
    // lost its name.
    const bare = { name, labels: {} };
    return [{ name: stored?.name || name, labels: stored?.labels ?? {} }, named ?? bare].every(
      (object) => this.owns(object) || (!use.isChanged && this.#isShared(kind, object.name)),
    );
  }

  #isShared(kind: Use['kind'] | 'host', name: string): boolean {
    const names = this.#holder.shared.flatMap((each) =>
      each.startsWith(`${kind}:`) ? each.slice(kind.length + 1) : [],
    );
    return kind === 'secret' || kind === 'config'
      ? names.some((base) => isVersionOf(name, base))
      : names.includes(name);
  }

  #beginsOtherStack(prefix: string): boolean {
    return [...this.#knownStacks].some((stack) => !this.has(stack) && `${stack}_`.startsWith(prefix));
  }

  #stored({ kind, name, id = name }: Use): Named | undefined {
    if (kind === 'port' || kind === 'volume' || kind === 'target') return undefined;
    const table = this.#view[`${kind}s`];
    return (table.get(id) ?? table.byName(name))?.spec;
  }

  #versionsOf(service: Service): ServiceSpec[] {
    const good = lastGood(this.#view.serviceRevisions.byService(service.id))?.spec;
    const previous = isUpdating(service) || isUpdatePaused(service) ? service.previous_spec : null;
    return [service.spec, previous, good].flatMap((spec) => spec ?? []);
  }

  #servicesOf(stack: string): Service[] {
    return [...this.#view.services.values()].filter(
      ({ spec }) => (spec.labels[STACK_LABEL] ?? this.#stackByName(spec.name)) === stack,
    );
  }

  /**
   * For objects without a stack label. "shop_test_db" is a name of the stack "shop", unless there is a stack
   * "shop_test".
   */
  #stackByName(name: string): string | undefined {
    for (let end = name.lastIndexOf('_'); end > 0; end = name.lastIndexOf('_', end - 1))
      if (this.#knownStacks.has(name.slice(0, end))) return name.slice(0, end);
    // A stack that the grant matches only by a pattern is unknown before its first deploy, and after its removal.
    const first = /^[^_]+(?=_)/.exec(name)?.[0];
    return this.has(first) ? first : undefined;
  }

  get #knownStacks(): ReadonlySet<string> {
    const { services, stackRevisions, grants } = this.#view;
    return (this.#known ??= new Set([
      ...this.#holder.stacks,
      ...[...services.values()].flatMap(({ spec }) => spec.labels[STACK_LABEL] ?? []),
      ...[...stackRevisions.values()].map(({ stack }) => stack),
      ...[...grants.values()].flatMap(({ stacks }) => stacks),
    ]));
  }

  #foreign(what: string): SwarmError {
    const { name, stacks } = this.#holder;
    const own = `the stack${stacks.length === 1 ? '' : 's'} ${stacks.join(', ')}`;
    return swarmError('STACK_REFUSED', { name, stacks: own, what });
  }
}

interface Owner {
  has(stack: string): boolean;
  owns(object: { name: string; labels: Record<string, string> }): boolean;
}

/**
 * Whether the owner's stacks use the backup target, or have used it. Only an administrator can have allowed the first
 * use, by a deploy or by --share. Earlier versions and volumes count, so that a rollback works, and so does a deploy
 * after "stack rm".
 */
function hasTarget(view: StoreView, owner: Owner, target: string): boolean {
  const isTo = ({ backup }: VolumePolicy): boolean => backup?.target === target;
  const uses = (spec: ServiceSpec | null): boolean => spec !== null && usesTarget(spec, target);
  const { services, serviceRevisions, stackRevisions, volumes } = view;
  return (
    [...services.values()].some(
      ({ id, spec, previous_spec: previous }) =>
        owner.owns(spec) && [spec, previous, ...serviceRevisions.byService(id).map((each) => each.spec)].some(uses),
    ) ||
    [...stackRevisions.values()].some((revision) => owner.has(revision.stack) && revision.services.some(uses)) ||
    [...volumes.values()].some(({ name, policy }) => isTo(policy) && owner.owns({ name, labels: {} }))
  );
}
