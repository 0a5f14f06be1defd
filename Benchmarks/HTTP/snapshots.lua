-- Lists an empty range of operator keys: `wrk … -s snapshots.lua URL -- TOKEN`. Each request takes one timestamp for its
-- snapshot, and writes nothing.
function init(arguments)
  listing = wrk.format("GET", "/v1/kv?prefix=none&limit=1", { ["Authorization"] = "Bearer " .. arguments[1] })
end
function request()
  return listing
end
