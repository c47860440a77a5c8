/** Collects the secrets, configs and images that retained revisions refer to, so that cleanups can spare them. Pure. */
import type { RevisionNeeds } from '../../../proto/gen/swarm/v1/RevisionNeeds.js';
import { listReferencedIds } from '../../store/references.js';
import type { StoreView } from '../../store/types.js';

export function collectRevisionNeeds(view: StoreView): RevisionNeeds {
  const allRevisions = [
    ...[...view.stackRevisions.values()].map(({ stack, number, services }) => {
      return { kind: 'stack' as const, name: stack, number, specs: services };
    }),
    ...[...view.serviceRevisions.values()].map(({ spec, number }) => {
      return { kind: 'service' as const, name: spec.name, number, specs: [spec] };
    }),
  ].sort((a, b) => a.number - b.number);
  const uses = allRevisions.flatMap((revision) => {
    const ids = revision.specs.flatMap((spec) => [
      ...listReferencedIds(spec, 'secret'),
      ...listReferencedIds(spec, 'config'),
    ]);
    return [...new Set(ids)].map((id) => ({ id, ...revision }));
  });
  /** For each secret or config, the revisions that use it. */
  const payloads = [...Map.groupBy(uses, ({ id }) => id)].map(([id, payloadUses]) => ({
    id,
    revisions: (['stack', 'service'] as const).flatMap((kind) => {
      const kindUses = payloadUses.filter((use) => use.kind === kind);
      return [...Map.groupBy(kindUses, ({ name }) => name)].map(([name, nameUses]) => ({
        kind,
        name,
        numbers: nameUses.map(({ number }) => number),
      }));
    }),
  }));
  const images = allRevisions.flatMap(({ specs }) =>
    specs.map(({ task_template }) => task_template.container_spec.image),
  );
  return { payloads, images: [...new Set(images)] };
}
