-- The requests of cold.py: `PORTS="1 2 3" wrk -t3 … -s cold.lua URL -- GET|PUT TOKEN KEYS STRIDE NOISE_FILE SEED`.
-- Each thread uses another port. Keys and values are those of cold_cluster.py.
local ports = os.getenv("PORTS"):gmatch("%d+")

function setup(thread)
  local port = ports()
  thread.addr = wrk.lookup(wrk.host, port)[1]
  thread:set("port", tonumber(port))
end

function init(arguments)
  is_put, keys, stride = arguments[1] == "PUT", tonumber(arguments[3]), tonumber(arguments[4])
  noise = io.open(arguments[5], "rb"):read("*a")
  math.randomseed(tonumber(arguments[6]) + port)
  head = arguments[1] .. " /v1/namespaces/bench/kv/k%09d HTTP/1.1\r\nHost: bench\r\nAuthorization: Bearer "
    .. arguments[2] .. (is_put and "\r\nContent-Length: 2000" or "") .. "\r\n\r\n"
end

function request()
  local number = math.random(0, keys - 1) * stride
  if not is_put then return head:format(number) end
  local offset = number * 2003 % (#noise - 2000)
  return head:format(number) .. "original" .. noise:sub(offset + 1, offset + 1992)
end
