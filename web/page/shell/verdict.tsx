/**
 * A one-line summary of the problems that `swarm status` reports. It appears above each view that does not list all
 * problems itself.
 */
import { path } from '../address.js';
import { health } from '../link/cluster.js';
import { toneOfTrouble } from '../ui/standing.js';
import { ToneIcon } from '../ui/status.js';
import { countText, sentenceCase } from '../ui/words.js';

const WITH_ALL_PROBLEMS = ['/', '/alerts'];

export function VerdictLine() {
  const troubles = health.value?.troubles ?? [];
  const [worst] = troubles;
  if (!worst || WITH_ALL_PROBLEMS.includes(path.value)) return null;
  const tone = toneOfTrouble(worst);
  return (
    <aside class="verdict-line" data-tone={tone} aria-label="Verdict">
      <ToneIcon tone={tone} />
      <a href="/">{countText(troubles.length, 'problem')}</a>
      <span class="clip">
        {sentenceCase(worst.title)}
        {troubles.length > 1 && `, and ${troubles.length - 1} more`}
      </span>
    </aside>
  );
}
