import mermaidUrl from '@mermaid-js/tiny/dist/mermaid.tiny.js?url';
import { useData } from 'vitepress';
import { h, onMounted, ref, watch } from 'vue';

let loading;
let drawings = 0;

/** Mermaid has 2.5 MB, so only a page with a diagram loads it. */
function loadMermaid() {
  return (loading ??= new Promise((resolve, reject) => {
    const onload = () => resolve(globalThis.mermaid);
    document.head.append(Object.assign(document.createElement('script'), { src: mermaidUrl, onload, onerror: reject }));
  }));
}

/** Shows a diagram, and its source until it is drawn. */
export const MermaidDiagram = {
  props: ['source'],
  setup(props) {
    const { isDark } = useData();
    const svg = ref();
    const draw = async () => {
      const mermaid = await loadMermaid();
      mermaid.initialize({
        startOnLoad: false,
        theme: isDark.value ? 'dark' : 'neutral',
        flowchart: { nodeSpacing: 20, rankSpacing: 35, padding: 8 },
      });
      svg.value = (await mermaid.render(`diagram-${drawings++}`, props.source)).svg;
    };
    onMounted(draw);
    watch(isDark, draw);
    return () =>
      svg.value ? h('div', { class: 'diagram', innerHTML: svg.value }) : h('pre', { class: 'diagram' }, props.source);
  },
};
