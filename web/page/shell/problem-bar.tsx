/**
 * A one-line summary of the problems that `swarm status` reports. It appears above each view that does not list all
 * problems itself. Its CSS class and ARIA label call this summary of the cluster's health the "verdict".
 */
import { currentPath } from '../router.js';
import { health } from '../link/cluster.js';
import { getProblemTone } from '../ui/object-status.js';
import { ToneIcon } from '../ui/status.js';
import { formatCount, toSentenceCase } from '../ui/format.js';

const PATHS_WITH_ALL_PROBLEMS = ['/', '/alerts'];

export function ProblemBar() {
  /** The health report calls its groups of related problems `troubles`. The worst group comes first. */
  const problemGroups = health.value?.troubles ?? [];
  const [worst] = problemGroups;
  if (!worst || PATHS_WITH_ALL_PROBLEMS.includes(currentPath.value)) return null;
  /** Selects the bar's colour and icon: `bad` if the worst group is critical, otherwise `warn`. */
  const tone = getProblemTone(worst);
  return (
    <aside class="verdict-line" data-tone={tone} aria-label="Verdict">
      <ToneIcon tone={tone} />
      <a href="/">{formatCount(problemGroups.length, 'problem')}</a>
      <span class="clip">
        {toSentenceCase(worst.title)}
        {problemGroups.length > 1 && `, and ${problemGroups.length - 1} more`}
      </span>
    </aside>
  );
}
