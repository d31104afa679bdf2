import { defineConfig } from 'vite';

/** The one that answers while the page is developed. */
const node = 'http://127.0.0.1:8411';

// The node serves index.html at / and everything else below /page/.
export default defineConfig(({ command }) => ({
  base: command === 'build' ? '/page/' : '/',
  // A proxy may offer the node below a path.
  experimental: {
    renderBuiltUrl: (file, { hostType }) =>
      hostType === 'html' ? `page/${file}` : { relative: true },
  },
  server: {
    proxy: {
      '^/(v1|murmur|props)': { target: node, changeOrigin: true, headers: { Origin: node } },
    },
  },
  // The content security policy allows no font, and Temml's style sheet names one.
  css: {
    postcss: {
      plugins: [
        {
          postcssPlugin: 'no-fonts',
          Once: (css) => void css.walkAtRules('font-face', (it) => void it.remove()),
        },
      ],
    },
  },
  oxc: { jsx: { runtime: 'automatic', importSource: 'preact' } },
  build: {
    target: ['es2022', 'safari15'],
    assetsDir: '',
    assetsInlineLimit: 0, // the content security policy allows no data: scripts or styles
    modulePreload: false,
    reportCompressedSize: true,
    rolldownOptions: { output: { codeSplitting: false } },
  },
}));
