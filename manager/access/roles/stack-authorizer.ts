/**
 * Authorization for users with the role `deploy`. The grant (stored rights) of such a user, its "holder", names the
 * stacks that the user may change. An administrator may have shared more, with the holder or with a stack. This file
 * decides which objects belong to those stacks, and whether a service stays confined to them. A "finding" is something
 * in a specification that needs a check.
 */
import { swarmError, type SwarmError } from '../../../lib/errors.js';
import { coversStack, isStackPattern } from '../../../lib/stack-patterns.js';
import {
  describeDriverVolume,
  isResourceUse,
  listNetworkViolations,
  listConfinementFindings,
  type ConfinementFinding,
  type ResourceUse,
} from '../../../model/access/confinement.js';
import { isTimeZoneMount } from '../../../model/access/host-uses.js';
import { checkNoRightMissing, type MissingRight } from '../../../model/access/missing-rights.js';
import { coversShare, HOST_NETWORK_SHARE, listStackShares } from '../../../model/access/shares.js';
import {
  describeForeignVolume,
  hasStackPrefix,
  listForeignAnonymousVolumes,
  listInheritedVolumes,
} from '../../../model/access/volume-owners.js';
import { parseBuiltImageStack, findGrantedImageStack, isEscapedName } from '../../../model/image/built.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { findLastGoodServiceRevision } from '../../../model/revision/service-history.js';
import { getServedRoutes } from '../../../model/route/hosts.js';
import { parseRehearsalStackName } from '../../../model/stack/backup.js';
import { BASE_LABEL, isVersionName } from '../../../model/stack/payload-versions.js';
import { isTerminal } from '../../../model/task/state.js';
import { resolveNodeIndependentVolumeName } from '../../../model/volume/names.js';
import { buildFirstSlotTask } from '../../../model/volume/policy.js';
import { makeServiceSpec } from '../../../proto/objects.js';
import type { GrantHolder } from '../../../proto/rpc/caller.js';
import type { NetworkSpec, Service, ServiceSpec, Task } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { mayDeployRolePublishPort, isSystemPort } from './open-ports.js';
import { listCurrentAndRollbackSpecs, RouteAuthorizer } from './route-rights.js';
import { usesBackupTarget } from './used-targets.js';

export interface LabeledName {
  name: string;
  labels: Record<string, string>;
}

/** Matches an object id. Ids are never reused, so an id that is not in the store will never refer to an object. */
const OBJECT_ID_PATTERN = /^[0-9a-z]{25}$/;

const canRollBackAutomatically = ({ update_config, canary, auto_update }: ServiceSpec): boolean =>
  update_config?.failure_action === 'rollback' || canary !== null || auto_update !== '';
const describeRollbackTarget = ({ name }: ServiceSpec): string =>
  `the version of ${name} that a failed update would return to`;

/**
 * Whether the finding makes a whole stack privileged, and so read-only for the holder. Among published ports, only
 * system ports do. The ports that the swarm itself uses do not, since nodes protect them anyway, and a holder must be
 * able to unpublish a port that the swarm has begun to use.
 */
const isPrivileged = (finding: ConfinementFinding): boolean =>
  !isResourceUse(finding) || finding.kind !== 'port' || isSystemPort(Number(finding.name));

/**
 * Caches what it reads, so an instance is valid for one state of the store. All checks throw STACK_REFUSED, UNCONFINED
 * or ROUTE_RESERVED.
 */
export class StackAuthorizer {
  readonly #view: StoreView;
  readonly #holder: GrantHolder;
  /** The stacks that have passed `checkStackUnprivileged`. */
  readonly #unprivilegedStacks = new Set<string>();
  readonly #routes: RouteAuthorizer;
  #knownStacksCache: ReadonlySet<string> | undefined;

  constructor(view: StoreView, holder: GrantHolder) {
    this.#view = view;
    this.#holder = holder;
    this.#routes = new RouteAuthorizer(view, holder, this);
  }

  has(stack: string | undefined): boolean {
    return stack !== undefined && coversStack(this.#holder.stacks, stack);
  }

  /** An object without a stack's label belongs to the stack that its name begins with. */
  findStack({ name, labels }: LabeledName): string | undefined {
    return labels[STACK_LABEL] ?? this.#inferStackFromName(name);
  }

  owns(object: LabeledName): boolean {
    return this.#holder.stacks.length > 0 && this.has(this.findStack(object));
  }

  checkStack(stack: string): void {
    if (!this.has(stack)) throw this.#createNotOwnedError(`the stack ${stack}`);
  }

  checkOwnership(kind: string, object: LabeledName): void {
    if (!this.owns(object)) throw this.#createNotOwnedError(`the ${kind} ${object.name}`);
  }

  checkVolume(stack: string, name: string): void {
    if (!this.#mayUse(stack, { kind: 'volume', name })) throw this.#createNotOwnedError(`the volume ${name}`);
    const isAlreadyAllowed = (service: Service): boolean =>
      this.owns(service.spec) && listInheritedVolumes(service).includes(name);
    const creator = this.#findOtherCreatorStack(name);
    if (
      creator === undefined ||
      this.#isShared(stack, 'volume', name) ||
      [...this.#view.services.values()].some(isAlreadyAllowed)
    )
      return;
    checkNoRightMissing('these project files', stack, [describeForeignVolume('a service', { name, creator })]);
  }

  /** Rejects an action that only `admin` may take. */
  throwAdminRequired(what: string): never {
    const { name, role } = this.#holder;
    throw swarmError('ACCESS_REFUSED', { what, needed: 'admin', name, role });
  }

  /** Every route of this host name must belong to one of the holder's stacks. */
  checkHostOwnership(host: string): void {
    const services = [...this.#view.services.byRouteHost(host)].filter((service) =>
      getServedRoutes(service).some((route) => route.host === host),
    );
    if (services.length === 0) throw this.#createNotOwnedError(`the host ${host}`);
    for (const { spec } of services) this.checkOwnership('service', spec);
  }

  /** A new object must not take a name that another stack may need. */
  checkNew(kind: string, object: LabeledName): void {
    this.checkOwnership(kind, object);
    if (this.has(this.#inferStackFromName(object.name))) return;
    const why = `its name does not begin with "${object.labels[STACK_LABEL] ?? ''}_", or is that of another stack`;
    throw swarmError('UNCONFINED', { what: `the ${kind} ${object.name}`, why, remedy: 'Give it another name' });
  }

  /**
   * Every deploy, also of another stack, treats an object with BASE_LABEL as the newest version of the secret or config
   * named in the label. So the holder must own that name too.
   */
  checkSecretOrConfig(kind: string, spec: LabeledName, before: LabeledName | undefined): void {
    if (before) this.checkOwnership(kind, spec);
    else this.checkNew(kind, spec);
    const base = spec.labels[BASE_LABEL];
    if (base !== undefined && base !== before?.labels[BASE_LABEL])
      this.checkOwnership(kind, { name: base, labels: {} });
  }

  /** Checks a service specification that the holder writes. */
  checkService(spec: ServiceSpec): void {
    checkNoRightMissing(`the service ${spec.name}`, this.#getStack(spec), this.#listMissingForService(spec, 'it'));
    this.#checkDependencies(spec);
  }

  /**
   * Checks the services and new networks of a deploy. The refusal also has what the running services lack, since that
   * would be the next one.
   */
  checkDeploy(services: readonly ServiceSpec[], networks: readonly NetworkSpec[] = []): void {
    for (const spec of networks) this.checkNew('network', spec);
    for (const stack of new Set([...services, ...networks].map((spec) => this.#getStack(spec)))) {
      const isInStack = (spec: LabeledName): boolean => this.#getStack(spec) === stack;
      const missing = [
        ...services.filter(isInStack).flatMap((spec) => this.#listMissingForService(spec, spec.name)),
        ...networks
          .filter(isInStack)
          .flatMap((spec) =>
            listNetworkViolations(spec).map((text) => ({ subject: `the network ${spec.name}`, text })),
          ),
      ];
      if (missing.length > 0)
        checkNoRightMissing(`this change of the stack ${stack}`, stack, [
          ...missing,
          ...this.#listMissingForStack(stack),
        ]);
    }
    for (const spec of services) this.#checkDependencies(spec);
  }

  #listMissingForService(spec: ServiceSpec, subject: string): MissingRight[] {
    const stored = this.#view.services.byName(spec.name);
    if (stored) for (const version of [stored.spec, spec]) this.checkOwnership('service', version);
    else this.checkNew('service', spec);
    return [
      ...this.#listMissingForSpec(spec, subject),
      ...this.#listMissingForRoutes(spec, subject),
      ...(stored ? [] : this.#listForeignAnonymousVolumes(spec, subject)),
    ];
  }

  #listForeignAnonymousVolumes(spec: ServiceSpec, subject: string): MissingRight[] {
    return listForeignAnonymousVolumes(this.#view.volumes.byOwner(spec.name), this.#getStack(spec))
      .filter(({ name, creator }) => !this.has(creator) && !this.#isShared(this.#getStack(spec), 'volume', name))
      .map((volume) => ({ ...describeForeignVolume(subject, volume), remedy: 'Or give the service another name' }));
  }

  /** Checks the specifications whose rights the service may come to have. */
  #checkDependencies(spec: ServiceSpec): void {
    // The service whose network this one shares may be in another of the holder's stacks, and an administrator may have
    // put it into the host network.
    const networkOwner = this.#view.services.byName(spec.task_template.network_owner);
    if (networkOwner) this.checkStackUnprivileged(networkOwner.spec);
    // While no version has been stable, a failed update rolls back to the previous specification.
    const stored = this.#view.services.byName(spec.name);
    if (
      stored?.previous_spec &&
      canRollBackAutomatically(spec) &&
      !findLastGoodServiceRevision(this.#view.serviceRevisions.byService(stored.id))
    ) {
      const missing = this.#listMissingForSpec(stored.previous_spec, 'it');
      checkNoRightMissing(describeRollbackTarget(spec), this.#getStack(spec), missing);
    }
  }

  /** A failed update may roll back automatically, to a version with a route whose host another stack now serves. */
  checkRollbackTarget({ spec, previous_spec: previous }: Service): void {
    if (!previous || !canRollBackAutomatically(spec)) return;
    const missing = this.#listMissingForRoutes({ ...spec, routes: previous.routes }, 'it');
    checkNoRightMissing(describeRollbackTarget(spec), this.#getStack(spec), missing);
  }

  #listMissingForRoutes(spec: ServiceSpec, subject: string): MissingRight[] {
    const stack = this.#getStack(spec);
    const routes = spec.routes.filter(({ host }) => !this.#isShared(stack, 'host', host));
    return this.#routes.listMissing({ ...spec, routes }, stack, subject);
  }

  /**
   * An administrator may have given a service in one of the holder's stacks more rights. The holder controls that
   * service's images, volumes and neighbouring services, so the whole stack is then read-only for the holder. The
   * copy of a rehearsal or a restore test is read-only with its original, whose data it has.
   */
  checkStackUnprivileged(object: LabeledName): void {
    const stack = this.#getStack(object);
    if (this.#unprivilegedStacks.has(stack)) return;
    for (const name of [stack, parseRehearsalStackName(stack)].filter((each) => each !== undefined))
      checkNoRightMissing(`changes of the stack ${stack}`, name, this.#listMissingForStack(name));
    this.#unprivilegedStacks.add(stack);
  }

  #listMissingForStack(stack: string): MissingRight[] {
    return this.listStackServices(stack).flatMap((service) => this.listMissingForStored(service));
  }

  /** Returns the rights that a stored service has beyond the holder's. The versions that it may roll back to count too. */
  listMissingForStored(service: Service): MissingRight[] {
    const [stack, subject] = [this.#getStack(service.spec), `its service ${service.spec.name}`];
    const findings = listCurrentAndRollbackSpecs(this.#view, service).flatMap(listConfinementFindings);
    const tasks = [...this.#view.tasks.byService(service.id)].filter(
      (task) => !isTerminal(task.status.state) || task.spec_version.index === service.spec_version.index,
    );
    return [
      ...this.#listMissingForFindings(stack, findings.filter(isPrivileged), subject),
      ...tasks.flatMap((task) => this.#listDriverVolumes(stack, task, subject)),
    ];
  }

  checkTask(task: Task): void {
    const service = { name: task.service_name, labels: task.service_labels };
    this.checkOwnership('service', service);
    const [spec, stack] = [makeServiceSpec({ ...service, task_template: task.spec }), this.#getStack(service)];
    const what = `work in the service ${spec.name}`;
    checkNoRightMissing(what, stack, [
      ...this.#listMissingForSpec(spec, 'it'),
      ...this.#listDriverVolumes(stack, task, 'it'),
    ]);
    this.checkStackUnprivileged(service);
  }

  /** Checks a task whose container the holder enters. A node limits the bind mounts of confined tasks only. */
  checkStartedTask(task: Task): void {
    this.checkTask(task);
    const { confinement, service_name: name, spec } = task;
    const mount = spec.container_spec.mounts.find(
      (each) => each.type === 'bind' && !(each.read_only && isTimeZoneMount(each)),
    );
    if (confinement || !mount) return;
    throw swarmError('UNCONFINED', {
      what: `work in the service ${name}`,
      why: `an administrator has started this task, so it mounts ${mount.source} without the limits of the role`,
      remedy: `Replace its tasks with "swarm service update --force ${name}"`,
    });
  }

  checkImageName(image: string): void {
    const stack = findGrantedImageStack(this.#holder.stacks, image);
    if (stack === undefined) {
      const imageStack = parseBuiltImageStack(image);
      if (imageStack !== undefined && isEscapedName(imageStack) && this.#holder.stacks.some(isStackPattern))
        throw this.#createNotOwnedError(
          `the image ${image}. With a pattern, --build needs a name in lower case, such as pr-12`,
        );
      const what = `the image ${image}. It may send images only with "stack deploy --build"`;
      // The names of the managers' own images have a dot where other images have their stack name.
      throw this.#createNotOwnedError(
        imageStack === undefined || imageStack.includes('.') ? what : `the stack ${imageStack}`,
      );
    }
    this.checkStackUnprivileged({ name: '', labels: { [STACK_LABEL]: stack } });
  }

  #listMissingForSpec(spec: ServiceSpec, subject: string): MissingRight[] {
    const stack = this.#getStack(spec);
    const findings = listConfinementFindings(spec);
    const networkOwner = this.#view.services.byName(spec.task_template.network_owner)?.spec;
    if (networkOwner?.task_template.networks.some(({ target }) => target === 'host') && this.owns(networkOwner))
      findings.push({ share: HOST_NETWORK_SHARE, text: `is in the network "host", with ${networkOwner.name}` });
    const alreadyAllowedVolumes = listInheritedVolumes(this.#view.services.byName(spec.name));
    const foreignVolumes = findings.filter(isResourceUse).flatMap((use) => {
      if (use.source === undefined || alreadyAllowedVolumes.includes(use.source)) return [];
      return this.#listStoredVolumeNames(use, spec).flatMap((name) => {
        const creator = this.#findOtherCreatorStack(name);
        if (creator === undefined) return [];
        const isShared = this.#isShared(stack, 'volume', name);
        return [
          ...(isShared ? [] : [describeForeignVolume(subject, { name, creator })]),
          ...(use.isChanged ? [this.#describeUse({ ...use, name, isPrefix: false }, subject)] : []),
        ];
      });
    });
    return [...this.#listMissingForFindings(stack, findings, subject), ...foreignVolumes];
  }

  /**
   * Expands a per-slot volume name from the stored volume records, not from the slots, since the number of replicas is
   * not validated yet.
   */
  #listStoredVolumeNames({ name: prefix, source = '', isPrefix }: ResourceUse, spec: ServiceSpec): string[] {
    if (!isPrefix) return [prefix];
    const isSlotVolume = (name: string): boolean =>
      resolveNodeIndependentVolumeName(source, {
        ...buildFirstSlotTask(spec),
        slot: parseInt(name.slice(prefix.length), 10) || 1,
      }) === name;
    return Array.from(this.#view.volumes.values(), ({ name }) => name).filter(
      (name) => name.startsWith(prefix) && isSlotVolume(name),
    );
  }

  /**
   * Returns the stack that created the volume, unless the holder has that stack. Such a volume does not make the stack
   * that uses it read-only: nodes reject the task, and the holder must be able to fix the stack file.
   */
  #findOtherCreatorStack(volume: string): string | undefined {
    // Also match the copies of volumes: one that a restore or a move has set aside has its own name.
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
    return records.length > 0 && records.every(({ creator }) => hasStackPrefix(volume, creator) && this.has(creator));
  }

  #listMissingForFindings(stack: string, findings: readonly ConfinementFinding[], subject: string): MissingRight[] {
    const shares = listStackShares(this.#view.cluster(), stack);
    return findings.flatMap((finding) => {
      if (typeof finding === 'string') return { subject, text: finding };
      if (isResourceUse(finding)) return this.#mayUse(stack, finding) ? [] : this.#describeUse(finding, subject);
      return coversShare(shares, finding.share) ? [] : { subject, ...finding };
    });
  }

  /** Goes by the task's status, since only the task's node knows what its volumes really are. */
  #listDriverVolumes(stack: string, { status, node_id }: Task, subject: string): MissingRight[] {
    return status.driver_volumes
      .filter((name) => !this.#isShared(stack, 'volume', name))
      .map((name) => describeDriverVolume(subject, name, node_id));
  }

  #describeUse(use: ResourceUse, subject: string): MissingRight {
    const { kind } = use;
    const { name } = this.#findStoredSpec(use) ?? use;
    if (use.isJoined) return { subject, text: `shares the network of the service ${name}` };
    if (kind === 'service') return { subject, text: `runs commands in the service ${name}` };
    if (use.isPrefix) {
      const text = `uses volumes that begin with "${name}", which may be those of another stack`;
      return { subject, text, remedy: 'Begin their names with {{.Service.Name}}' };
    }
    if (use.isChanged) return { subject, text: `sets a policy for the volume ${name} of others` };
    const text = kind === 'port' ? `publishes the port ${name}` : `uses the ${kind} ${name}`;
    return { subject, text, share: `${kind}:${name}` };
  }

  /**
   * `isPrefix`: the name is only the start of volume names. `isChanged`: the service may modify the resource, so
   * sharing is not enough. A `target` is a place that stores backups.
   */
  #mayUse(stack: string, use: ResourceUse): boolean {
    const { kind, name } = use;
    if (kind === 'port' && mayDeployRolePublishPort(this.#view, Number(name))) return true;
    if (kind === 'target') return this.#isShared(stack, kind, name) || usesBackupTarget(this.#view, this, name);
    if (use.isPrefix) return this.has(this.#inferStackFromName(name)) && !this.#isPrefixOfOtherStack(name);
    if (kind === 'volume' && this.#hasCreated(name)) return true;
    const [stored, specByName] = [this.#findStoredSpec(use), this.#findStoredSpec({ kind, name })];
    if (kind === 'network' && !stored && OBJECT_ID_PATTERN.test(name)) return true;
    // If the id and the name refer to different objects, both must be allowed. A secret that waits for its removal has
    // lost its name.
    const unlabeled = { name, labels: {} };
    return [{ name: stored?.name || name, labels: stored?.labels ?? {} }, specByName ?? unlabeled].every(
      (object) => this.owns(object) || (!use.isChanged && this.#isShared(stack, kind, object.name)),
    );
  }

  #isShared(stack: string, kind: ResourceUse['kind'] | 'host', name: string): boolean {
    const names = [...this.#holder.shared, ...listStackShares(this.#view.cluster(), stack)].flatMap((entry) =>
      entry.startsWith(`${kind}:`) ? entry.slice(kind.length + 1) : [],
    );
    return kind === 'secret' || kind === 'config'
      ? names.some((base) => isVersionName(name, base))
      : names.includes(name);
  }

  #isPrefixOfOtherStack(prefix: string): boolean {
    return [...this.#knownStacks].some((stack) => !this.has(stack) && `${stack}_`.startsWith(prefix));
  }

  #findStoredSpec({ kind, name, id = name }: ResourceUse): LabeledName | undefined {
    if (kind === 'port' || kind === 'volume' || kind === 'target') return undefined;
    const table = this.#view[`${kind}s`];
    return (table.get(id) ?? table.byName(name))?.spec;
  }

  listStackServices(stack: string): Service[] {
    return [...this.#view.services.values()].filter(({ spec }) => this.findStack(spec) === stack);
  }

  #getStack(object: LabeledName): string {
    return this.findStack(object) ?? '';
  }

  /**
   * For objects without a stack label. "shop_test_db" is a name of the stack "shop", unless there is a stack
   * "shop_test".
   */
  #inferStackFromName(name: string): string | undefined {
    for (let end = name.lastIndexOf('_'); end > 0; end = name.lastIndexOf('_', end - 1))
      if (this.#knownStacks.has(name.slice(0, end))) return name.slice(0, end);
    // A stack that the grant matches only by a pattern is unknown before its first deploy, and after its removal.
    const first = /^[^_]+(?=_)/.exec(name)?.[0];
    return this.has(first) ? first : undefined;
  }

  get #knownStacks(): ReadonlySet<string> {
    const { services, stackRevisions, grants } = this.#view;
    return (this.#knownStacksCache ??= new Set([
      ...this.#holder.stacks,
      ...[...services.values()].flatMap(({ spec }) => spec.labels[STACK_LABEL] ?? []),
      ...[...stackRevisions.values()].map(({ stack }) => stack),
      ...[...grants.values()].flatMap(({ stacks }) => stacks),
    ]));
  }

  #createNotOwnedError(what: string): SwarmError {
    const { name, stacks } = this.#holder;
    const stackList = `the stack${stacks.length === 1 ? '' : 's'} ${stacks.join(', ')}`;
    return swarmError('STACK_REFUSED', { name, stacks: stackList, what });
  }
}
