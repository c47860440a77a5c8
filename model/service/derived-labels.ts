/**
 * Labels that `swarm stack deploy` has derived from keys of a stack file. Docker's client ignores those keys, so its
 * deploy of the same file lacks the labels, without meaning to remove them. `DERIVED_LABELS_LABEL` tells them from the
 * labels that a user has written.
 */
import { DERIVED_LABELS_LABEL } from '../labels.js';

type Labels = Record<string, string>;

/** Returns both kinds of labels, and the record of which are derived. A label that is both counts as written. */
export function mergeDerivedLabels(written: Labels, derived: Labels): Labels {
  const { [DERIVED_LABELS_LABEL]: _, ...labels } = { ...written, ...derived };
  const names = Object.keys(derived).filter((name) => !(name in written));
  return names.length > 0 ? { ...labels, [DERIVED_LABELS_LABEL]: names.sort().join(',') } : labels;
}

/**
 * Returns the labels for an update by Docker's client. A client that sends the record back has edited the stored
 * labels, as `--label-rm` does, so what it leaves out is removed. Any other has never seen the derived labels.
 */
export function keepDerivedLabels(requested: Labels, stored: Labels): Labels {
  const isEdit = DERIVED_LABELS_LABEL in requested;
  const names = stored[DERIVED_LABELS_LABEL]?.split(',') ?? [];
  const kept = Object.entries(stored).filter(
    ([name, value]) => names.includes(name) && requested[name] === (isEdit ? value : undefined),
  );
  const derived = Object.fromEntries(kept);
  return mergeDerivedLabels(
    Object.fromEntries(Object.entries(requested).filter(([name]) => !(name in derived))),
    derived,
  );
}
