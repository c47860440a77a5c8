/**
 * The banner that warns that the displayed data may be stale, because the browser has lost the server, or the server
 * has lost the managers.
 */
import { computed } from '@preact/signals';
import { CloudOff } from 'lucide-preact';
import type { Millis } from '../../../lib/clock.js';
import type { Outage } from '../../protocol/picture.js';
import { isLoaded, outage } from '../link/cluster.js';
import { status } from '../link/connection.js';
import { now } from '../link/time.js';
import { Ago, Sentence } from '../ui/text.js';

/** Most lost connections recover within this time, and a banner that flashes briefly would only worry the user. */
const GRACE: Millis = 2_000;

const reason = computed((): Outage | null => {
  const link = status.value;
  if (link.is !== 'lost') return outage.value;
  return outage.value || now.value - (link.since ?? 0) > GRACE
    ? { since: (outage.value ?? link).since, why: link.why }
    : null;
});

export const isOld = computed(() => reason.value !== null);

export function Banner() {
  const { since = null, why = '' } = reason.value ?? {};
  return (
    <div class="banner-place">
      <div class={isOld.value ? 'banner' : undefined} data-tone="warn">
        {isOld.value && <CloudOff />}
        <p>
          {/* The age is outside the live region, or a screen reader would announce it every second. */}
          <span role="status">
            {isOld.value && (
              <>
                <strong>{isLoaded.value ? 'This may be out of date.' : 'The cluster cannot be read.'}</strong>{' '}
                <Sentence text={why} /> Retrying automatically.
              </>
            )}
          </span>
          {since !== null && (
            <>
              {' '}
              Last updated: <Ago time={since} />.
            </>
          )}
        </p>
      </div>
    </div>
  );
}
