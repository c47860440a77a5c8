/** Which HTTP routes (host name and path) a user with the role `deploy` may add. */
import type { MissingRight } from '../../../model/access/missing-rights.js';
import { findLastGoodServiceRevision } from '../../../model/revision/service-history.js';
import { hostsOverlap, isWildcard, getRouteKey, toWildcardHost } from '../../../model/route/hosts.js';
import {
  listReservations,
  createRouteReservedError,
  type RouteReservation,
} from '../../../model/route/reservations.js';
import { getSecretBaseName } from '../../../model/route/service-routes.js';
import { isUpdatePaused, isUpdating } from '../../../model/service/update-state.js';
import type { GrantHolder } from '../../../proto/rpc/caller.js';
import type { Route, Service, ServiceSpec } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { isServedByHolder } from './confinement.js';
import type { StackOwner } from './used-targets.js';

export function listCurrentAndRollbackSpecs(view: StoreView, service: Service): ServiceSpec[] {
  const lastStableSpec = findLastGoodServiceRevision(view.serviceRevisions.byService(service.id))?.spec;
  const previous = isUpdating(service) || isUpdatePaused(service) ? service.previous_spec : null;
  return [service.spec, previous, lastStableSpec].flatMap((spec) => spec ?? []);
}

const toRouteIdentity = (route: Route): string => `${getRouteKey(route)} ${route.tls} ${getSecretBaseName(route)}`;

/** Caches what it reads, so an instance is valid for one state of the store. */
export class RouteAuthorizer {
  readonly #view: StoreView;
  readonly #holder: GrantHolder;
  readonly #owner: StackOwner;
  #reservations: RouteReservation[] | undefined;

  constructor(view: StoreView, holder: GrantHolder, owner: StackOwner) {
    this.#view = view;
    this.#holder = holder;
    this.#owner = owner;
  }

  /**
   * A route could take over the requests of another stack, by a longer path or by a name below that stack's wildcard.
   * It could also replace that stack's certificate. Routes that are already stored stay allowed, since an administrator
   * may have set them up.
   */
  listMissing({ name, routes }: ServiceSpec, stack: string, subject: string): MissingRight[] {
    const stored = this.#view.services.byName(name)?.spec.routes ?? [];
    const storedIdentities = new Set(stored.map(toRouteIdentity));
    return routes
      .filter((route) => !storedIdentities.has(toRouteIdentity(route)))
      .flatMap((route): MissingRight[] => {
        const { host } = route;
        const right = { subject, share: `host:${host}` };
        const foreignHost = this.#findOtherStacksHost(host);
        if (foreignHost !== undefined)
          return [{ ...right, text: `has a route for ${host}, and another stack serves ${foreignHost}` }];
        const isNew = !stored.some((candidate) => getRouteKey(candidate) === getRouteKey(route));
        const reserved = isNew ? this.#findReservation(route) : undefined;
        if (!reserved) return [];
        const text = `has a route for ${host}, which the stack ${reserved.stack} has reserved`;
        return [{ ...right, text, error: createRouteReservedError(reserved, host, stack) }];
      });
  }

  /**
   * A removed route stays reserved for its stack while a rollback can bring it back. The store only rejects the same
   * path, but a longer path would also take requests after the rollback.
   */
  #findReservation(route: Route): RouteReservation | undefined {
    const reservations = (this.#reservations ??= listReservations(this.#view.stackRevisions));
    const isOwn = (candidate: Route): boolean =>
      isServedByHolder(this.#view, this.#holder, candidate) ||
      reservations.some(
        (reservation) =>
          this.#owner.has(reservation.stack) && getRouteKey(reservation.route) === getRouteKey(candidate),
      );
    const reserved = reservations.find(
      (reservation) => hostsOverlap(reservation.route.host, route.host) && !isOwn(reservation.route),
    );
    return reserved && !isOwn(route) ? reserved : undefined;
  }

  /** Returns a host name of another stack that overlaps with `host`, which may be a wildcard. */
  #findOtherStacksHost(host: string): string | undefined {
    const { services } = this.#view;
    const candidates = isWildcard(host)
      ? [...services.values()]
      : [host, toWildcardHost(host)].flatMap((each) => [...services.byRouteHost(each)]);
    return candidates
      .filter(({ spec }) => !this.#owner.owns(spec))
      .flatMap((service) => listCurrentAndRollbackSpecs(this.#view, service).flatMap(({ routes }) => routes))
      .find((route) => hostsOverlap(route.host, host))?.host;
  }
}
