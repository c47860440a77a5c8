/**
 * The banner that warns that the displayed data may be stale, because the browser has lost its connection to the web
 * UI's server, or that server cannot reach the managers.
 */
import { computed } from '@preact/signals';
import { CloudOff } from 'lucide-preact';
import type { Millis } from '../../../lib/clock.js';
import type { SummaryOutage } from '../../protocol/picture.js';
import { isLoaded, outage } from '../link/cluster.js';
import { connectionStatus } from '../link/connection.js';
import { now } from '../link/time.js';
import { RelativeTime, Sentence } from '../ui/text.js';

/** Most lost connections recover within this time, and a banner that flashes briefly would only worry the user. */
const GRACE_PERIOD_MS: Millis = 2_000;

/**
 * Why the data may be stale, and since when. Null if it is current. `outage` is the server's report that it has lost
 * the managers.
 */
const staleReason = computed((): SummaryOutage | null => {
  const connection = connectionStatus.value;
  if (connection.is !== 'lost') return outage.value;
  return outage.value || now.value - (connection.since ?? 0) > GRACE_PERIOD_MS
    ? { since: (outage.value ?? connection).since, why: connection.why }
    : null;
});

export const isDataStale = computed(() => staleReason.value !== null);

export function StaleDataBanner() {
  const { since = null, why = '' } = staleReason.value ?? {};
  return (
    <div class="banner-place">
      <div class={isDataStale.value ? 'banner' : undefined} data-tone="warn">
        {isDataStale.value && <CloudOff />}
        <p>
          {/* The age is outside the live region, or a screen reader would announce it every second. */}
          <span role="status">
            {isDataStale.value && (
              <>
                <strong>{isLoaded.value ? 'This may be out of date.' : 'The cluster cannot be read.'}</strong>{' '}
                <Sentence text={why} /> Retrying automatically.
              </>
            )}
          </span>
          {since !== null && (
            <>
              {' '}
              Last updated: <RelativeTime time={since} />.
            </>
          )}
        </p>
      </div>
    </div>
  );
}
