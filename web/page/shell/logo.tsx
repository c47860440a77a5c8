export const Logo = () => (
  <svg class="logo" viewBox="0 0 32 32" aria-hidden="true">
    <rect x="2" y="17" width="13" height="13" rx="3.5" fill="var(--accent-fill)" />
    <rect x="17" y="17" width="13" height="13" rx="3.5" fill="var(--accent-fill)" />
    <rect x="9.5" y="2" width="13" height="13" rx="3.5" fill="var(--good-fill)" />
  </svg>
);
