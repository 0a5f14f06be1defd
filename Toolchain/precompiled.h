// The standard headers that BoringSSL's own headers include. See release.sh.
#include <algorithm>
#include <array>
#include <atomic>
#include <limits>
#include <memory>
#include <string_view>
#include <type_traits>
#include <utility>
