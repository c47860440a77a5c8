/**
 * The leader's loop that creates pull records. When a node cannot pull an image, it may get the image from another
 * node, but only if the service is entitled to it. A pull record is the proof: it says that the registry has accepted
 * the service's credentials for this image. The leader asks the registry at once, since the credentials of a CI job
 * expire with that job. The loop's keys are service ids.
 *
 * - Watches: services whose image has a digest.
 * - Writes: `Service.pulled_images`.
 */
import { computeBackoffDelay } from '../../../lib/backoff.js';
import type { Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { isRateLimited, isLoginRequired } from '../../../lib/registry-refusal.js';
import { raceWithAbort } from '../../../lib/timeout.js';
import { toCanonicalImageName, isPulledByDigest, findPullRecord } from '../../../model/image/pulled.js';
import { hasLoginSecret, selectRegistryLogin } from '../../../model/image/registry-login.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { shouldHaveNoTasks } from '../../../model/service/stopped.js';
import type { PulledImage } from '../../../proto/gen/swarm/v1/PulledImage.js';
import type { Service, TaskSpec } from '../../../proto/types.js';
import { CONCURRENT_KEYS, KeyedLoop, type LoopOptions } from '../../loops/keyed-loop.js';
import type { StoreView } from '../../store/kinds.js';
import type { StoreChange } from '../../store/types.js';
import type { StoreEventHandlers } from '../../store/watches.js';
import { queryRegistry, type ImageRegistry } from '../images/digests.js';

/** Returns the task's credentials ("login") for the registry of its image. */
export const getTaskLogin = ({ container_spec }: TaskSpec): string =>
  selectRegistryLogin(container_spec.image, container_spec);
const getPullKey = ({ spec: { task_template } }: Service): string =>
  `${task_template.container_spec.image} ${getTaskLogin(task_template)}`;

const lacksRecord = (service: Service): boolean =>
  isPulledByDigest(service.spec.task_template) &&
  !shouldHaveNoTasks(service) &&
  !findPullRecord(service, service.spec.task_template);

export class PullRecorder extends KeyedLoop<LoopOptions & { registry: ImageRegistry }> {
  readonly name = 'pull-recorder';
  protected override readonly concurrency = CONCURRENT_KEYS;
  /** The number of consecutive failures, by service id. */
  readonly #failures = new Map<string, number>();

  protected enqueueAll(): void {
    this.#failures.clear();
    this.enqueueEach(
      this.options.store.view.services.values(),
      (service) => lacksRecord(service) && this.enqueue(service.id),
    );
  }
  protected readonly watches: StoreEventHandlers = {
    service: (event) => {
      if (event.action === 'update' && lacksRecord(event.old) && getPullKey(event.old) === getPullKey(event.object))
        return;
      this.#failures.delete(event.object.id);
      if (lacksRecord(event.object)) this.enqueue(event.object.id);
    },
  };

  protected async reconcile(id: string): Promise<void> {
    const { store } = this.options;
    const service = store.view.services.get(id);
    if (!service || !lacksRecord(service)) return;
    const sharedRecord = findSharedRecord(store.view, service);
    if (sharedRecord) return store.update((view) => storePullRecord(view, id, sharedRecord));
    const spec = service.spec.task_template;
    const { image } = spec.container_spec;
    const { warning, reason, platforms } = await this.jobs.run((signal) =>
      raceWithAbort(queryRegistry(this.options, image, getTaskLogin(spec)), signal),
    );
    if (warning !== '') return this.#retry(id, reason);
    await store.update((view) =>
      storePullRecord(view, id, { name: toCanonicalImageName(image), platforms, configs: [] }),
    );
  }

  /** Retries with a backoff. New credentials are tried at once, since the change enqueues the service. */
  #retry(id: string, reason: string): void {
    const failures = (this.#failures.get(id) ?? 0) + 1;
    this.#failures.set(id, failures);
    this.enqueueAfter(id, computeLookupBackoff(failures, reason));
  }
}

/**
 * The backoff is longer after a refusal, which tends to last. Registries also lock accounts after many failed logins.
 */
export function computeLookupBackoff(failures: number, reason: string): Millis {
  const isRefusal = isLoginRequired(reason) || isRateLimited(reason);
  const first = isRefusal ? limits.registry_pause_ms_first : limits.image_retry_ms_first;
  return computeBackoffDelay(failures, first, limits.registry_pause_ms_max);
}

/**
 * Returns the image's record from a service of the same stack or with the same credentials, such as the primary
 * database for its standby.
 */
function findSharedRecord(view: StoreView, { spec: { labels, task_template } }: Service): PulledImage | undefined {
  const [stack, login] = [labels[STACK_LABEL], getTaskLogin(task_template)];
  for (const other of view.services.values()) {
    const record = findPullRecord(other, task_template);
    if (!record) continue;
    if (stack && stack === other.spec.labels[STACK_LABEL]) return record;
    if (hasLoginSecret(login) && login === getTaskLogin(other.spec.task_template)) return record;
  }
  return undefined;
}

/** Stores the record, and drops the records of images that no version or task of the service uses any more. */
export function storePullRecord(view: StoreView, serviceId: string, record: PulledImage): StoreChange[] {
  const service = view.services.get(serviceId);
  if (!service) return [];
  const specs = [
    service.spec.task_template,
    (service.previous_spec ?? service.spec).task_template,
    ...Array.from(view.tasks.byService(serviceId), ({ spec }) => spec),
  ];
  const images = new Set(specs.map(({ container_spec }) => container_spec.image));
  const used = new Set([...images].map(toCanonicalImageName));
  const kept = service.pulled_images.filter(({ name }) => name !== record.name && used.has(name));
  return [{ action: 'update', kind: 'service', object: { ...service, pulled_images: [...kept, record] } }];
}
