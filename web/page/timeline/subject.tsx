import { Search } from 'lucide-preact';
import { useEffect, useId, useState } from 'preact/hooks';
import { compareNaturally } from '../../../lib/human.js';
import { setQueryParams } from '../router.js';
import { nodes, services } from '../link/cluster.js';

const listObjectNames = (): string[] =>
  [
    ...new Set([
      ...services.list().flatMap(({ name, stack }) => [name, stack]),
      ...nodes.list().map(({ name }) => name),
    ]),
  ]
    .filter((name) => name !== '')
    .sort(compareNaturally);

/**
 * The field that filters the cluster's event history by service, stack or node (the `subject`). The name of an existing
 * object applies immediately. Any other name, such as that of a removed service, applies after Enter.
 */
export function SubjectField({ subject }: { subject: string }) {
  const id = useId();
  const [draft, setDraft] = useState(subject);
  const [names, setNames] = useState<string[]>([]);
  useEffect(() => setDraft(subject), [subject]);
  return (
    <label class="filter">
      <Search />
      <input
        type="search"
        list={id}
        aria-label="Service, stack or node"
        placeholder="Service, stack or node"
        autocomplete="off"
        spellcheck={false}
        maxLength={512}
        value={draft}
        onFocus={() => setNames(listObjectNames())}
        onInput={({ currentTarget: { value } }) => {
          setDraft(value);
          if (value === '' || names.includes(value)) setQueryParams({ subject: value });
        }}
        onChange={({ currentTarget: { value } }) => setQueryParams({ subject: value.trim() })}
      />
      <datalist id={id}>
        {names.map((name) => (
          <option key={name} value={name} />
        ))}
      </datalist>
    </label>
  );
}
