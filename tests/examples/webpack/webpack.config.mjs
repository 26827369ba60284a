export default {
  mode: "production",
  // The wasm files exceed webpack's recommended size. They load on demand.
  performance: { assetFilter: (file) => !file.includes(".wasm"), maxAssetSize: 500_000 },
};
