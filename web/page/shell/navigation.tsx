/** The navigation: a sidebar on wide screens. On a phone it is a bottom bar, and the sidebar opens on request. */
import { LogOut, Menu, Moon, Search, Sun } from 'lucide-preact';
import { useRef, useState } from 'preact/hooks';
import { groupBy } from '../../../lib/group-by.js';
import { path } from '../address.js';
import { health } from '../link/cluster.js';
import { endSignIn, hasRole, session } from '../link/connection.js';
import { isDark, switchTheme } from '../style/theme.js';
import { Button } from '../ui/button.js';
import { toneOfTrouble } from '../ui/standing.js';
import { Notice } from '../ui/status.js';
import { countText } from '../ui/words.js';
import { isFinding } from '../finder/host.js';
import { Logo } from './logo.js';
import { placeAt, PLACES, type Place } from './places.js';

export function Navigation() {
  const side = useRef<HTMLElement>(null);
  const places = PLACES.filter(({ needs = 'view' }) => hasRole(needs));
  const closeAfterChoice = ({ target }: MouseEvent): void => {
    if (target instanceof Element && target.closest('a, .find')) side.current?.togglePopover(false);
  };
  return (
    <>
      <nav ref={side} id="side" class="side" popover="auto" aria-label="Views" onClick={closeAfterChoice}>
        <a class="brand" href="/">
          <Logo />
          swarm-ts
        </a>
        <button
          type="button"
          class="find"
          aria-keyshortcuts="Control+K Meta+K"
          onClick={() => (isFinding.value = true)}
        >
          <Search />
          Find
          <kbd class="push wide-only" aria-hidden="true">
            {/Mac/.test(navigator.userAgent) ? '⌘ K' : 'Ctrl K'}
          </kbd>
        </button>
        {[...groupBy(places, ({ group }) => group)].map(([group, members]) => (
          <ul key={group}>
            {members.map((place) => (
              <li key={place.path}>
                <Entry place={place} />
              </li>
            ))}
          </ul>
        ))}
        <User />
      </nav>
      <nav class="bar narrow-only" aria-label="Main views">
        {places.map((place) => place.isMain && <Entry key={place.path} place={place} />)}
        <button type="button" class="entry" popoverTarget="side">
          <Menu />
          More
        </button>
      </nav>
    </>
  );
}

function Entry({ place }: { place: Place }) {
  const troubles = place.path === '/' ? (health.value?.troubles ?? []) : [];
  return (
    <a class="entry" href={place.path} aria-current={placeAt(path.value)?.place === place ? 'page' : undefined}>
      <place.icon />
      {place.title}
      {troubles[0] && (
        <span
          class="count"
          data-tone={toneOfTrouble(troubles[0])}
          role="img"
          aria-label={countText(troubles.length, 'problem')}
        >
          {troubles.length}
        </span>
      )}
    </a>
  );
}

function User() {
  const [failure, setFailure] = useState<string>();
  const { name, role, host, version } = session.value ?? {};
  return (
    <div class="user">
      {failure && <Notice tone="warn">You are still signed in: {failure}.</Notice>}
      <div class="user-line">
        <div class="clip" title={`Served by ${host}, version ${version}`}>
          <div class="name clip">{name}</div>
          <div class="soft clip">
            {role} · {host}
          </div>
        </div>
        <Button
          look="quiet"
          icon={isDark.value ? Sun : Moon}
          label={isDark.value ? 'Use light colours' : 'Use dark colours'}
          onClick={switchTheme}
        />
        <Button look="quiet" icon={LogOut} label="Sign out" onClick={() => void endSignIn().then(setFailure)} />
      </div>
    </div>
  );
}
