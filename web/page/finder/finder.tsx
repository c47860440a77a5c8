/**
 * The finder: a command palette that opens with Ctrl-K, and searches views, objects and actions. It follows ARIA's
 * combobox pattern.
 */
import './finder.css';
import { Search } from 'lucide-preact';
import { useEffect, useMemo, useState } from 'preact/hooks';
import { useAnswer } from '../link/calls.js';
import { Modal } from '../ui/dialog.js';
import { countText } from '../ui/words.js';
import { entriesWith, type Entry } from './entries.js';
import { isFinding } from './host.js';
import { ranked } from './rank.js';

const SHOWN_MAX = 40;

const close = (): void => void (isFinding.value = false);

export function FinderHost() {
  useEffect(() => {
    const onKey = (event: KeyboardEvent): void => {
      // The terminal and the editor use Ctrl-K themselves.
      if (event.key !== 'k' || !(event.ctrlKey || event.metaKey) || event.defaultPrevented) return;
      event.preventDefault();
      isFinding.value = !isFinding.value;
    };
    addEventListener('keydown', onKey);
    return () => removeEventListener('keydown', onKey);
  }, []);
  return isFinding.value ? <Finder /> : null;
}

function Finder() {
  const [query, setQuery] = useState('');
  const [active, setActive] = useState(0);
  const networks = useAnswer('networks', {}).data;
  const volumes = useAnswer('volumes', {}).data;
  // The entries are not updated when the cluster changes, so that none moves just before the user presses Enter.
  const entries = useMemo(() => entriesWith(networks ?? [], volumes ?? []), [!networks, !volumes]);
  const found = useMemo(() => ranked(entries, query).slice(0, SHOWN_MAX), [entries, query]);
  useEffect(() => document.getElementById(`found-${active}`)?.scrollIntoView({ block: 'nearest' }), [active, query]);

  const choose = (entry: Entry | undefined): void => {
    if (!entry) return;
    close();
    entry.choose();
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    const step = event.key === 'ArrowDown' ? 1 : event.key === 'ArrowUp' ? -1 : 0;
    if (event.isComposing || (step === 0 && event.key !== 'Enter')) return;
    event.preventDefault();
    if (step === 0) choose(found[active]);
    else setActive((active + step + found.length) % Math.max(1, found.length));
  };
  return (
    <Modal class="finder" aria-label="Find" onClose={close}>
      <label>
        <Search />
        <input
          role="combobox"
          aria-label="Find a service, a node or an action"
          placeholder="Find a service, a node or an action"
          aria-controls="found"
          aria-expanded={found.length > 0}
          aria-autocomplete="list"
          aria-activedescendant={found[active] && `found-${active}`}
          autocomplete="off"
          autocapitalize="off"
          spellcheck={false}
          value={query}
          onInput={({ currentTarget }) => {
            setQuery(currentTarget.value);
            setActive(0);
          }}
          onKeyDown={onKeyDown}
        />
      </label>
      <ul id="found" role="listbox" aria-label="Found" hidden={found.length === 0}>
        {found.map((entry, index) => (
          <li
            key={index}
            id={`found-${index}`}
            role="option"
            aria-selected={index === active}
            onMouseMove={() => setActive(index)}
            onClick={() => choose(entry)}
          >
            <entry.icon />
            <span class="clip">{entry.text}</span>
            <span class="push soft small">{entry.kind}</span>
          </li>
        ))}
      </ul>
      <p role="status" class={found.length > 0 ? 'unseen' : 'soft'}>
        {found.length > 0 ? countText(found.length, 'result') : 'No results.'}
      </p>
    </Modal>
  );
}
